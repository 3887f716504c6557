package node

import (
	"context"
	"math"
	"time"

	"graticule/commit"
	"graticule/graph"
	"graticule/status"
)

// takenForLeader tells whether a transaction was sent here as to the leader: in write
// mode, by a driver that routes and has not named a region. Routing tables live for
// minutes, and a server that leads no more passes writes on, so that drivers do not
// learn of the next leader.
func (t *tx) takenForLeader() bool {
	route := t.s.info.RoutingContext
	return route != nil && route["region"] == "" && !t.cfg.Read && t.copy != nil
}

// stalenessKey names in a transaction's metadata how old its snapshot may be:
// milliseconds, or a duration.
const stalenessKey = "maxStaleness"

// awaitFresh waits until the copy has what was committed longer ago than the
// transaction allows. The leader is asked only when the last answer is older than that.
func (t *tx) awaitFresh(ctx context.Context) error {
	if t.cfg.Metadata == nil || t.copy == nil {
		return nil
	}
	v, given := t.cfg.Metadata.Get(stalenessKey)
	if !given {
		return nil
	}
	var most time.Duration
	switch {
	case v.Kind() == graph.KindInt && v.AsInt() >= 0 && v.AsInt() <= int64(math.MaxInt64/time.Millisecond):
		most = time.Duration(v.AsInt()) * time.Millisecond
	case v.Kind() == graph.KindDuration && v.AsDuration().Months == 0 && v.AsDuration().Days == 0 && v.AsDuration().Seconds >= 0 && v.AsDuration().Seconds < 1e9:
		most = time.Duration(v.AsDuration().Seconds)*time.Second + time.Duration(v.AsDuration().Nanos)
	default:
		return status.New(status.ArgumentError, "22N01", "%s takes milliseconds or a duration of hours, minutes and seconds.", stalenessKey)
	}
	d := t.copy
	if last := d.confirmed.Load(); last != nil && time.Since(*last) <= most {
		return nil
	}
	began := time.Now()
	wait, cancel := context.WithTimeout(ctx, t.n.now().BookmarkTimeout)
	defer cancel()
	if err := d.current(wait); err != nil {
		if context.Cause(ctx) != nil {
			return context.Cause(ctx)
		}
		return status.New(status.DatabaseUnavailable, "08N09", "Database '%s' may be more than %v behind on this server.", t.def.Name, most)
	}
	d.confirmed.Store(&began)
	return nil
}

// current waits until this copy has all that was committed before the call.
func (d *database) current(ctx context.Context) (err error) {
	ctx, w := d.n.waits(ctx, forLeader)
	defer func() { w.End(err) }()
	for began := time.Now(); ; d.forgetLeader() {
		index, err := d.askCurrent(ctx)
		if err == nil {
			return d.n.follow(ctx, d.store, index)
		}
		if d.hopeless(ctx, began) {
			return errNoLeader
		}
		if !sleep(ctx, 50*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
}

func (d *database) askCurrent(ctx context.Context) (index uint64, err error) {
	if d.leadsHere() {
		return d.currentHere(ctx)
	}
	leader := d.n.leaderOf(ctx, &d.def)
	if leader == "" || leader == d.n.id {
		return 0, errNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer d.whileLeads(leader, cancel)()
	err = d.n.call(ctx, leader, request{Op: "current", Database: d.def.ID}, &index)
	d.heard(leader, err)
	return index, err
}

// currentHere gives the index of the last change that was committed when the call
// began, as this leader knows it, and confirms that it leads.
func (d *database) currentHere(ctx context.Context) (uint64, error) {
	if !d.leadsHere() {
		return 0, commit.ErrNotLeader
	}
	if err := d.group.Linearize(ctx); err != nil {
		return 0, err
	}
	return d.store.Changed(), nil
}
