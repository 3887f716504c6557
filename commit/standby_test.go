package commit

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/consensus"
)

// A replica that lags may run a transaction, after the promotion, on a state that lacks the last mirrored commits.
func TestPromotedStandbyRefusesABaseBeforeMirroredCommits(t *testing.T) {
	h, dir := &hall{t: t, ready: make(chan struct{}, 1)}, filepath.Join(t.TempDir(), "seed")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	empty, err := graphstore.Open(graphstore.Config{Dir: t.TempDir()})
	check(err)
	_, err = empty.Apply([]replication.Entry{{Term: 1, Index: 1}})
	check(err)
	_, err = empty.Checkpoint(dir)
	check(errors.Join(err, empty.Close(), graphstore.FoundStandby(dir, 0)))
	h.log, err = consensus.OpenLogDB(consensus.LogConfig{Dir: t.TempDir()})
	check(err)
	t.Cleanup(func() { _ = h.log.Close() })
	h.store, err = graphstore.Open(graphstore.Config{Dir: t.TempDir()})
	check(err)
	t.Cleanup(func() { _ = h.store.Close() })
	member := consensus.Config{
		Group: "db", Server: "a", Log: h.log, Dir: t.TempDir(), Machine: h.store, Network: alone{}, Ready: func() { h.ready <- struct{}{} },
	}
	check(consensus.Found(member, []string{"a"}, dir))
	h.group, err = consensus.Open(member)
	check(err)
	t.Cleanup(func() { _ = h.group.Close() })
	h.awaitReady()
	h.door = NewDoor(h.group, h.store, time.Now, nil)
	h.ids = graphstore.NewLeasedIDs(func(context.Context, uint32, uint32) (graphstore.Lease, error) {
		return graphstore.Lease{Nodes: 1}, nil
	})
	propose := func(payload []byte) {
		t.Helper()
		term, _ := h.group.LeaderReady()
		env := replication.Envelope{Kind: replication.KindMirror, Term: term, Payload: payload}
		result, _, err := h.group.Propose(env.Append(nil)).Wait(t.Context())
		check(errors.Join(err, result.Err))
	}
	mirror := func(kind replication.EntryKind, payload []byte) {
		t.Helper()
		after, env := h.store.Mode().Source.Index, replication.Envelope{Kind: kind, Term: 1, Payload: payload}
		propose(graphstore.AppendMirror(nil, after, replication.Entry{Term: 1, Index: after + 1, Data: env.Append(nil)}))
	}
	mirror(replication.KindLease, graphstore.EncodeLease(1, 0))
	mirror(replication.KindChangeset, h.node().Payload())
	const node = graph.NodeID(0)
	mirror(replication.KindChangeset, h.set(node, 1).Payload())
	_, err = h.door.SetCapture(t.Context(), graphstore.CaptureSetting{Version: 1}) // makes the door's window
	check(err)
	stale := h.set(node, 2)
	mirror(replication.KindChangeset, h.set(node, 3).Payload())
	propose(graphstore.EncodePromotion(h.store.Mode().Source.Index))
	if _, err := h.door.Commit(t.Context(), stale); !errors.Is(err, graphstore.ErrBaseTooOld) {
		t.Errorf("a commit that missed a mirrored one gave %v", err)
	}
	h.commit(h.set(node, 4))
}
