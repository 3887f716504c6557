package standby

import (
	"context"
	"sync"
	"time"

	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
)

// The operations between servers (docs/format/messages.md).
const (
	opStatus  = "standby-status"
	opPromote = "standby-promote"
)

// Service runs the standby databases that have a primary on this server.
type Service struct {
	Deps
	followers sync.Map // *follower by database id
}

// Deps is what a Service needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers        *peer.RPC
	Replicas     *replica.Set
	IdentityFile string
	PullInterval func() time.Duration
}

// Position is the last entry of the source that a standby has.
type Position struct {
	Txn  uint64    `json:"txn"`
	Time time.Time `json:"time"` // of the last commit; zero without one
	// Sealed is set if the source was read-only there, so that it has no later commit unless it was opened again.
	Sealed bool `json:"sealed"`
}

func positionOf(p graphstore.SourcePosition) Position {
	at := Position{Txn: p.Index, Sealed: graphstore.Sealed(p.Seal)}
	if p.Time != 0 {
		at.Time = time.Unix(0, p.Time).UTC()
	}
	return at
}

// Status is what the leader of a standby knows.
type Status struct {
	Position
	Archived uint64 `json:"archived"` // the end of the archive, when it was last read
	// Lag is the time since the standby last had all that was archived, or since a quiet source was last heard of.
	Lag   time.Duration `json:"lag"`
	Error string        `json:"error,omitempty"`
}

// Register adds the operations of standbys.
func (s *Service) Register(ops peer.Operations) {
	ops.Handle(opStatus, peerauth.Members, func(context.Context, peer.Request) (any, error) { return s.Local(), nil })
	ops.Handle(opPromote, peerauth.Members, s.servePromote)
}

// Attend has a primary of a standby follow the archive whenever it leads, until ctx ends or the standby is promoted.
func (s *Service) Attend(ctx context.Context, d *replica.Replica) {
	if d.Group == nil || !d.Def.IsStandby() {
		return
	}
	f := &follower{s: s, d: d, config: d.Def.Standby, turn: make(chan struct{}, 1), current: time.Now()}
	s.followers.Store(d.Def.ID, f)
	defer s.followers.CompareAndDelete(d.Def.ID, f)
	for d.Placement().IsStandby() {
		began, pause := time.Now(), s.PullInterval()
		release, err := f.takeTurn(ctx)
		if err != nil {
			return
		}
		if d.LeadsHere() && d.Store.Mode().Mirroring {
			_ = f.pull(ctx) // the status tells
		} else {
			pause = min(pause, local.LookAgain/2)
			f.mu.Lock()
			f.current, f.known, f.err = began, false, nil
			f.mu.Unlock()
		}
		if release(); !local.Sleep(ctx, max(pause-time.Since(began), pause/10)) {
			return
		}
	}
}

// Local returns the status of the standbys that this server leads, by database id.
func (s *Service) Local() map[string]Status {
	all := map[string]Status{}
	for id, v := range s.followers.Range {
		if f := v.(*follower); f.d.LeadsHere() {
			all[id.(string)] = f.status()
		}
	}
	return all
}

// Statuses returns the status of the standbys that have a leader, by database id.
func (s *Service) Statuses(ctx context.Context) map[string]Status {
	all := map[string]Status{}
	for _, statuses := range peer.Gather[map[string]Status](ctx, s.Peers, opStatus) {
		for id, st := range statuses {
			if st.Txn >= all[id].Txn {
				all[id] = st
			}
		}
	}
	return all
}
