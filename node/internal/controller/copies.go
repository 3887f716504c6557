package controller

import (
	"maps"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
)

const (
	// stallMin is the least time for which a new replica may make no progress, however short the grace period is.
	stallMin = 30 * time.Second
	// installFactor is how much longer it may take once all bytes have arrived: installing them reports no progress.
	installFactor = 10
	// avoidFactor is for how many stall timeouts a server gets no new replica of a database after it failed with one.
	avoidFactor = 10
	// backoffMax bounds how often the timeout doubles for a database whose copies keep stalling.
	backoffMax = 4

	reasonFull        = "has a full or slow disk"
	reasonQuarantined = "has quarantined its replica"
	reasonStalled     = "makes no progress with its copy"
)

// statuses are the answers of the servers, by server and database.
type statuses = map[string]map[string]replica.Status

type replicaID struct{ database, server string }

// copyTracker follows newly placed replicas until they vote or serve, and finds those that never will. It has no clock
// and does no I/O. The zero value is ready, and begins with all replicas: an earlier leader may have placed them.
type copyTracker struct {
	previous *catalog.State
	pending  map[replicaID]*copyProgress
	failed   map[replicaID]copyFailure
}

type copyProgress struct {
	applied   uint64
	bytes     int64
	since     time.Time // of the last progress; zero while none can be expected
	inherited bool      // it was placed before this server led, and may be an old replica
}

type copyFailure struct {
	reason string
	until  time.Time
}

// follow notes the replicas that a state has placed, and reports whether any should be making progress.
func (t *copyTracker) follow(state *catalog.State, servers map[string]catalog.Liveness) (active bool) {
	if t.previous == nil {
		t.pending, t.failed = map[replicaID]*copyProgress{}, map[replicaID]copyFailure{}
	}
	for _, d := range state.Databases {
		for _, id := range d.Holders() {
			if t.previous == nil || t.previous != state && t.previous.ByID(d.ID).Role(id) != d.Role(id) {
				t.pending[replicaID{d.ID, id}] = &copyProgress{inherited: t.previous == nil}
			}
		}
	}
	t.previous = state
	for r, p := range t.pending {
		switch d := state.ByID(r.database); {
		case d.Role(r.server) == "" || state.Excludes(d, r.server):
			delete(t.pending, r)
		case d.Offline || servers[r.server] >= catalog.Down:
			p.since = time.Time{}
		default:
			active = true
		}
	}
	return active
}

// observe builds the planner's input from the servers' answers. It follows a call of follow.
func (t *copyTracker) observe(
	answers statuses, servers map[string]catalog.Liveness, full []string, grace time.Duration, now time.Time,
) catalog.Observation {
	maps.DeleteFunc(t.failed, func(_ replicaID, f copyFailure) bool { return now.After(f.until) })
	seen := catalog.Observation{Servers: servers, Groups: map[string]catalog.GroupStatus{}, Unfit: map[string]string{}}
	for _, id := range full {
		seen.Unfit[id] = reasonFull
	}
	for _, d := range t.previous.Databases {
		group := catalog.GroupStatus{Voters: replica.LeaderStatus(answers, d.ID).Voters, Unfit: map[string]string{}}
		for r, f := range t.failed {
			if r.database == d.ID {
				group.Unfit[r.server] = f.reason
			}
		}
		for _, id := range d.Holders() {
			r, status := replicaID{d.ID, id}, answers[id][d.ID]
			fault := seen.Unfit[id]
			if answers[id][local.SystemGroup].Unopened[d.ID] != "" {
				fault, group.Unfit[id] = reasonQuarantined, reasonQuarantined
			}
			arrived := slices.Contains(group.Voters, id) || d.Role(id) == "secondary" && status.Applied > 0 && !status.Copying.Active
			switch p := t.pending[r]; {
			case p == nil:
			case arrived, p.inherited && fault == reasonQuarantined && d.Role(id) == "secondary":
				delete(t.pending, r)
				delete(t.failed, r)
			case len(group.Voters) == 0: // nothing loads without a leader
				p.since = time.Time{}
			case t.stalled(r, status, fault, grace, now):
				group.Stalled, group.Unfit[id] = append(group.Stalled, id), t.failed[r].reason
			}
			if len(group.Voters) > 0 && status.Status != "online" && group.Unfit[id] == "" && !t.previous.Excludes(d, id) {
				group.Loading = append(group.Loading, id)
			}
		}
		seen.Groups[d.ID] = group
	}
	return seen
}

// stalled notes the progress of a new replica and reports whether it is time to give it up. With a known fault that is
// after the grace period.
func (t *copyTracker) stalled(r replicaID, s replica.Status, fault string, grace time.Duration, now time.Time) bool {
	p := t.pending[r]
	if p.since.IsZero() || s.Applied > p.applied || s.Copying.Bytes > p.bytes { // a copy that starts over makes none
		p.since, p.applied, p.bytes = now, max(p.applied, s.Applied), max(p.bytes, s.Copying.Bytes)
	}
	timeout, limit := max(grace, stallMin), grace
	if fault == "" {
		// If copies stall everywhere the cause is not theirs, and they may only need longer.
		elsewhere := 0
		for other := range t.failed {
			if other.database == r.database && other != r {
				elsewhere++
			}
		}
		fault, limit = reasonStalled, timeout<<min(elsewhere, backoffMax)
		if s.Copying.Percent == 100 {
			limit *= installFactor
		}
	}
	if now.Sub(p.since) < limit {
		return false
	}
	t.failed[r] = copyFailure{reason: fault, until: now.Add(avoidFactor * timeout)}
	if fault == reasonFull { // it is fit again as soon as it has room
		t.failed[r] = copyFailure{reason: fault, until: now}
	}
	return true
}
