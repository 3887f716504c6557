package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/internal/durable"
	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/replication"
	"graticule/replication/consensus"
)

// A replica whose history the others do not continue is closed and marked on disk. Its files stay as they are until
// a command says which side to keep (docs/recovery.md). The server's other databases go on.

const divergedFile = "diverged"

// divergence is the content of divergedFile.
type divergence struct {
	Own    history.History `json:"own"`
	Detail string          `json:"detail,omitzero"` // of the comparison with a leader, once one has answered
}

// RegisterHistories adds the operations that keep a history from being continued or ended wrongly.
func (n *Set) RegisterHistories(ops peer.Operations) {
	ops.Handle("history", peerauth.Members, n.opHistory)
	ops.Handle(opPause, peerauth.Members, n.servePause)
	ops.Handle(OpAcceptLoss, peerauth.Members, n.opAcceptLoss)
}

// opHistory confirms the leadership first: a deposed leader lacks commits without having diverged.
func (n *Set) opHistory(ctx context.Context, req peer.Request) (any, error) {
	d := n.Get(req.Database)
	if d == nil {
		return nil, consensus.ErrNotLeader
	}
	_, err := d.currentHere(ctx)
	return d.Store.History(), err
}

// stop handles an entry or a checkpoint that a store refuses. It is called from within Apply.
func (n *Set) stop(def *catalog.Database, h *health, cause error) {
	if e, ok := errors.AsType[*graphstore.DivergedError](cause); ok {
		n.diverge(def, h, e.Own)
	} else {
		n.quarantine(*def, cause)
	}
}

// compareWithLeader tells how a history stands to that of the leader. The result is never history.Descendant: whatever
// a leader's log lacks was not committed in its history.
func (n *Set) compareWithLeader(ctx context.Context, def *catalog.Database, own history.History) (history.Comparison, error) {
	leader := n.LeaderOf(ctx, def)
	if leader == "" || leader == n.ID {
		return history.Comparison{}, consensus.ErrNotLeader
	}
	theirs := history.At(0, 0, 0)
	if m, _ := n.Members.Topology().Member(leader); m.FormatLevel >= int(replication.Level4) {
		if err := n.Peers.Call(ctx, leader, peer.Request{Op: "history", Database: def.ID}, &theirs); err != nil {
			return history.Comparison{}, err
		}
	}
	c := history.Compare(own, theirs)
	if c.Relation != history.Descendant && c.Relation != history.Unknown {
		return c, nil
	}
	// The leader's store may lag behind its log, and a log from before format level 4 has only terms to compare.
	position, _ := json.Marshal(replication.Position{Term: own.Term, Index: own.Index}) // numbers
	var contradicts bool
	err := n.Peers.Call(ctx, leader, peer.Request{Op: "overrules", Database: def.ID, Payload: position}, &contradicts)
	if c.Relation = history.Unknown; contradicts {
		c.Relation = history.Diverged
	}
	return c, err
}

// checkHistory compares a replica with its leader as soon as there is one, unless done is closed before. Entries are
// checked as they are applied, but none arrive at a replica that is ahead, or of an idle database.
func (d *Replica) checkHistory(ctx context.Context, own history.History, done <-chan struct{}) {
	for own.Index > 0 && !d.LeadsHere() {
		if d.Group == nil || d.leaderHere() != "" {
			if c, err := d.n.compareWithLeader(ctx, d.Placement(), own); err == nil {
				if c.Relation == history.Diverged {
					d.n.diverge(&d.Def, d.health, own)
				}
				return
			}
		}
		select {
		case <-done:
			return
		case <-time.After(feedReview):
		}
	}
}

// diverge marks a replica, and has the reconciler close it. It may be called from within Apply.
func (n *Set) diverge(def *catalog.Database, h *health, own history.History) {
	if h.diverged.Swap(true) {
		return
	}
	if err := n.writeDivergence(def.ID, divergence{Own: own}); err != nil {
		n.quarantine(*def, fmt.Errorf("%w: %w", replication.ErrStopped, errors.Join(history.ErrDiverged, err)))
		return
	}
	n.Events.Add(catalog.Event{
		Kind: catalog.EventRestored, Database: def.Name, Server: n.Name(),
		Message: fmt.Sprintf("the replica on %s has stopped, because its history has diverged from its leader's", n.Name()),
	})
	h.reopen.Store(true)
	signal(n.wakeup)
}

func (n *Set) writeDivergence(id string, v divergence) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return local.WriteDurably(n.Path("databases", id, divergedFile), string(text))
}

func (n *Set) isDiverged(id string) bool {
	_, err := os.Stat(n.Path("databases", id, divergedFile))
	return err == nil
}

func (n *Set) unmarkDiverged(id string) error {
	if err := os.Remove(n.Path("databases", id, divergedFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// checkDiverged returns why a marked replica stays closed. If it was given up, or has no commit of its own and no vote,
// it is emptied instead.
func (n *Set) checkDiverged(ctx context.Context, def *catalog.Database) error {
	if !n.isDiverged(def.ID) {
		return nil
	}
	var v divergence
	text, err := local.ReadDurable(n.Path("databases", def.ID, divergedFile))
	if err == nil {
		err = json.Unmarshal([]byte(text), &v)
	}
	_, givenUp := n.givenUp.LoadAndDelete(def.ID)
	if err == nil && v.Detail == "" {
		if c, err := n.compareWithLeader(ctx, def, v.Own); err == nil {
			v.Detail = c.Describe("this replica", "the leader")
			givenUp = givenUp || c.Exact && c.Own == 0 && !n.Logs.Holds(def.ID)
			_ = n.writeDivergence(def.ID, v) // or the leader is asked again
		}
	}
	if givenUp {
		return n.discardDiverged(def)
	}
	if v.Detail == "" {
		v.Detail = fmt.Sprintf("this replica ends with transaction %d, and no leader answers", v.Own.Index)
	}
	return fmt.Errorf("%w: %s. To keep the leader's side: CALL dbms.unquarantineDatabase('%s', '%s', "+
		"'replaceStateReplaceStore'). To keep this side: CALL dbms.recreateDatabase('%[4]s', {seedingServers: ['%[3]s']})",
		history.ErrDiverged, v.Detail, n.Name(), def.Name)
}

// discardDiverged empties a closed replica, and keeps its store under another name. A primary keeps its term and vote.
// The mark goes last, so that the command can be repeated after a crash.
func (n *Set) discardDiverged(def *catalog.Database) error {
	dir, store := n.Path("databases", def.ID), n.Path("databases", def.ID, "store")
	kept := fmt.Sprintf("%s.diverged-%d", store, time.Now().UnixNano())
	if err := errors.Join(os.RemoveAll(n.Path("databases", def.ID, "snapshots")), n.Logs.Clear(def.ID)); err != nil {
		return fmt.Errorf("discard the log of a diverged replica: %w", err)
	}
	if err := os.Rename(store, kept); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("set a diverged store aside: %w", err)
	}
	if err := durable.Sync(dir); err != nil {
		return err
	}
	n.Log.Warn("a diverged replica takes the leader's state, and its own is kept", "database", def.Name, "files", kept)
	return n.unmarkDiverged(def.ID)
}
