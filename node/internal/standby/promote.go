package standby

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/history"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication/archive"
	"graticule/replication/consensus"
)

const (
	// sealWait is how long a planned promotion waits for the source's seal once it has read all of the archive.
	sealWait   = 10 * time.Second
	leaderWait = 15 * time.Second
	fenceWait  = 15 * time.Second
)

// Promotion says how a standby is promoted.
type Promotion struct {
	// Planned refuses unless the source is sealed and the standby has everything up to the seal.
	Planned bool `json:"planned"`
	// Fence asks the source, through its archive, to become read-only.
	Fence bool `json:"fence"`
	// AcceptLoss promotes a standby that is known to lack commits of the archive.
	AcceptLoss bool `json:"acceptLoss,omitzero"`
}

// Promoted is where the standby has left its source.
type Promoted struct {
	Position
	// Warnings say what could not be done. An unplanned promotion goes on without the bucket, which may be lost too.
	Warnings []string `json:"warnings,omitempty"`
}

// Promote ends the mirroring of a standby. It may be repeated. The caller then changes the catalog.
func (s *Service) Promote(ctx context.Context, def *catalog.Database, p Promotion) (out Promoted, err error) {
	payload, _ := json.Marshal(p) // plain data
	for lost := time.Now(); ; {
		began := time.Now()
		err = failure.ErrNoLeader
		if leader := s.Replicas.ReachedLeader(ctx, def); leader != "" {
			err = s.Peers.CallAny(ctx, leader, peer.Request{Op: opPromote, Database: def.ID, Payload: payload}, &out)
		}
		again := false
		for _, passing := range []error{
			failure.ErrNoLeader, failure.ErrNoAnswer, failure.ErrNotAsked, commit.ErrNotLeader, consensus.ErrNotLeader, consensus.ErrOutcomeUnknown,
		} {
			again = again || errors.Is(err, passing)
		}
		if !again {
			return out, err
		}
		if time.Since(began) > leaderWait { // it has worked for a while
			lost = time.Now()
		}
		if time.Since(lost) > leaderWait || !local.Sleep(ctx, local.DutyInterval) {
			return out, failure.ErrNoLeader
		}
	}
}

func (s *Service) servePromote(ctx context.Context, req peer.Request) (any, error) {
	var p Promotion
	if err := json.Unmarshal(req.Payload, &p); err != nil {
		return nil, err
	}
	found, ok := s.followers.Load(req.Database)
	if !ok {
		return nil, commit.ErrNotLeader
	}
	f := found.(*follower)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(f.d.Life, cancel)()
	release, err := f.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	return f.promote(ctx, p)
}

func (f *follower) promote(ctx context.Context, p Promotion) (out Promoted, _ error) {
	if !f.d.LeadsHere() {
		return out, commit.ErrNotLeader
	}
	if f.d.Store.Mode().Mirroring {
		err := f.drain(ctx, p.Planned)
		if ctx.Err() != nil || !f.d.LeadsHere() {
			return out, commit.ErrNotLeader
		}
		// The source of a switchover may have been shut down after READ ONLY. Its silence then only gives a warning.
		handedOver := errors.Is(err, errQuiet) && f.baseAhead.IsZero() && graphstore.Sealed(f.d.Store.Mode().Source.Seal)
		if err != nil && (p.Planned && !handedOver || errors.Is(err, commit.ErrNotLeader)) {
			return out, err
		}
		if out.Warnings, err = weigh(p, f.status(), err); err != nil {
			return out, err
		}
		term, _ := f.d.Group.LeaderReady()
		entry := append(f.envelope(term, 0), graphstore.EncodePromotion(f.d.Store.Mode().Source.Index)...)
		if _, _, err := f.d.Group.Propose(entry).Wait(ctx); err != nil {
			return out, err
		}
		if f.d.Store.Mode().Mirroring { // entries of an earlier attempt came first
			return out, commit.ErrNotLeader
		}
	}
	out.Position = positionOf(f.d.Store.Mode().Source)
	if p.Fence {
		if err := f.fence(ctx, out.Txn); err != nil {
			out.Warnings = append(out.Warnings, "the source is not fenced: "+err.Error())
		}
	}
	return out, nil
}

// weigh decides on a promotion after the last read of the archive has ended with cause. A known loss is refused unless
// it is accepted, and a possible one gives a warning.
func weigh(p Promotion, st Status, cause error) (warnings []string, _ error) {
	loss := ""
	switch {
	case errors.Is(cause, history.ErrDiverged):
		loss = "the standby has another history than its source"
	case st.Archived > st.Txn:
		loss = fmt.Sprintf("the standby lacks transactions %d to %d of the archive", st.Txn+1, st.Archived)
	case errors.Is(cause, archive.ErrEnded), errors.Is(cause, errQuiet):
		warning := fmt.Sprint("the source may have later commits: ", cause)
		if p.Fence {
			warning += "; it may not see the fence either"
		}
		return []string{warning}, nil
	case cause != nil:
		return []string{fmt.Sprint("the archive may have later commits, which could not be read: ", cause)}, nil
	default:
		return nil, nil
	}
	if cause != nil {
		loss += fmt.Sprintf(" (%v)", cause)
	}
	if !p.AcceptLoss {
		return nil, errors.New(loss + "; to promote it all the same, add the option acceptDataLoss: true")
	}
	return []string{loss}, nil
}

// drain applies the rest of the archive.
func (f *follower) drain(ctx context.Context, planned bool) error {
	var deadline time.Time
	for {
		f.nextSurvey = time.Time{}
		err := f.pull(ctx)
		complete := f.baseAhead.IsZero() // otherwise segments are on their way
		if err != nil || complete && (!planned || graphstore.Sealed(f.d.Store.Mode().Source.Seal)) {
			return err
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(sealWait)
		}
		if time.Now().After(deadline) || !local.Sleep(ctx, local.LookAgain/4) {
			if !complete {
				return errors.New("the log does not reach the newest base")
			}
			return fmt.Errorf("as of transaction %d, the last in the archive, the source still takes commits: "+
				"run ALTER DATABASE … SET ACCESS READ ONLY there first", f.last.Index)
		}
	}
}

func (f *follower) fence(ctx context.Context, txn uint64) error {
	ctx, cancel := context.WithTimeout(ctx, fenceWait)
	defer cancel()
	tree, err := f.s.storage().OpenTree(ctx, f.config.PullURI)
	if err != nil {
		return err
	}
	a, err := archive.OpenAs(ctx, tree, f.config.History)
	if err != nil {
		return err
	}
	state, _ := f.s.Catalog.State()
	return a.Fence(ctx, fmt.Sprintf("Database %s of cluster %s was promoted after transaction %d, at %s.",
		f.d.Def.Name, state.Cluster, txn, archive.FormatTime(f.s.Clock.Now())))
}
