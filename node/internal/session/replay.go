package session

import (
	"context"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/failure"
	"graticule/node/internal/peer"
)

// How much of an explicit transaction is kept to run it again, and how often that is done.
const (
	historyStatements = 1000
	historyRows       = 10_000
	historyBytes      = 1 << 20 // of parameters and of rows
	replaysMax        = 100
)

// history is what an explicit transaction has run, and what its client has seen of it.
// When something it read was changed by a newer commit, it is run again on a newer
// snapshot. If the client would have seen the same, it need not know; else it gets an
// error and runs the transaction again itself.
type history struct {
	played []*played
	ids    keptIDs
	size   int64 // of parameters and rows
	lost   bool  // it is too long, or did what cannot be done twice
}

// played is one statement of a transaction.
type played struct {
	prepared *cypher.Prepared
	params   *graph.Map
	at       time.Time
	closed   bool
	seen     seen
}

// seen is what a client was shown of a result.
type seen struct {
	rows     int64
	sum      uint64 // over the rows
	end      bool   // that there are no more of them
	counters exec.Counters
}

// add notes a row and gives its size in bytes.
func (s *seen) add(row []graph.Value) int64 {
	b := peer.Encoding.Append(nil, graph.List(row))
	s.rows++
	s.sum = s.sum*31 + xxhash.Sum64(b)
	return int64(len(b))
}

// begin notes a statement that is about to run.
func (h *history) begin(p *cypher.Prepared, params *graph.Map) *played {
	s := &played{prepared: p, params: params, at: time.Now()}
	if n := len(h.played); n > 0 && !h.played[n-1].closed { // they run side by side
		h.lose()
	}
	if h.lost {
		return s
	}
	h.played = append(h.played, s)
	h.grow(exec.SizeOf([]graph.Value{graph.MapOf(params)}))
	if p.Command() != nil || len(p.Shown()) > 0 || len(h.played) > historyStatements {
		h.lose()
	}
	return s
}

// show notes a row that the client is about to get.
func (h *history) show(s *played, row []graph.Value) {
	if h.lost {
		return
	}
	h.grow(s.seen.add(row))
	if s.seen.rows > historyRows {
		h.lose()
	}
}

func (h *history) grow(n int64) {
	if h.size += n; h.size > historyBytes {
		h.lose()
	}
}

// lose gives the history up: the transaction can no longer be run again.
func (h *history) lose() { *h = history{lost: true, ids: keptIDs{source: h.ids.source, lost: true}} }

// again lets a transaction that met a newer commit go on: it runs what came before a
// statement (nil: all of it) once more, on the newest snapshot. An error is the conflict,
// or the end of the transaction.
func (t *tx) again(conflict error, before *played) error {
	t.lost(before == nil)
	if t.history.lost || t.store == nil || t.copy.Life.Err() != nil { // nothing newer comes to a copy that was closed
		return conflict
	}
	t.n.Metrics.Reruns.WithLabelValues(t.def.Name).Inc()
	_, span := t.n.Traces.Start(t.ctx, "tx.replay")
	if !t.reserveIfStarving(t.ctx) {
		t.awaitNewer(t.ctx, conflict)
	}
	err := t.replay(before)
	for n := 1; n < replaysMax && errors.Is(err, graphstore.ErrConflict); n++ {
		t.lost(false)
		t.reserveIfStarving(t.ctx)
		err = t.replay(before)
	}
	span.End(err)
	if ended := context.Cause(t.ctx); ended != nil {
		return ended
	}
	if err != nil {
		return conflict
	}
	return nil
}

func (t *tx) replay(before *played) (err error) {
	t.memory.Close()
	t.history.ids.next, t.attemptBegan = [2]int{}, time.Now()
	if t.store, err = t.store.Again(t.storeConfig(false)); err != nil {
		return err
	}
	t.store.Current(true)
	for _, s := range t.history.played {
		if s == before {
			break
		}
		if err := t.repeat(s); err != nil {
			return err
		}
	}
	return nil
}

// repeat runs a statement again, which must show the same.
func (t *tx) repeat(s *played) error {
	if !s.closed {
		return failure.ErrSeenOtherwise // the client may yet ask for more of it
	}
	cur, err := t.execute(s.prepared, s.params, s.at)
	if err != nil {
		return err
	}
	defer cur.Close()
	again, more, limit := seen{end: s.seen.end}, true, s.seen.rows
	if s.seen.end {
		limit = -1
	}
	if limit != 0 {
		more, err = cur.Fetch(limit, func(row []graph.Value) error { again.add(row); return nil })
	}
	if err == nil && more && s.prepared.Writes() {
		_, err = cur.Fetch(-1, unseen)
	}
	if again.counters = *cur.Counters(); err == nil && again != s.seen {
		return failure.ErrSeenOtherwise
	}
	return err
}

// unseen takes rows that nobody asked for.
func unseen([]graph.Value) error { return nil }

// commitAgain commits, and as long as the leader has met newer commits, does so again.
func (t *tx) commitAgain() error {
	err := t.commitStore()
	for n := 0; n < replaysMax && retryable(err) && !errors.Is(err, graphstore.ErrDeadlock); n++ {
		if err = t.again(err, nil); err != nil {
			break
		}
		err = t.commitStore()
	}
	return err
}

// keptIDs gives a transaction that runs again the ids it had before: nobody else has
// them, and its client may have seen them.
type keptIDs struct {
	source graphstore.IDSource
	nodes  []graph.NodeID
	rels   []graph.RelID
	next   [2]int // in nodes and in rels
	lost   bool
}

// NodeID gives a node id nobody else has.
func (k *keptIDs) NodeID(ctx context.Context) (graph.NodeID, error) {
	return kept(ctx, k, &k.nodes, &k.next[0], k.source.NodeID)
}

// RelID gives a relationship id nobody else has.
func (k *keptIDs) RelID(ctx context.Context) (graph.RelID, error) {
	return kept(ctx, k, &k.rels, &k.next[1], k.source.RelID)
}

func kept[T any](ctx context.Context, k *keptIDs, ids *[]T, next *int, source func(context.Context) (T, error)) (T, error) {
	if k.lost {
		return source(ctx)
	}
	if *next < len(*ids) {
		*next++
		return (*ids)[*next-1], nil
	}
	id, err := source(ctx)
	if err == nil {
		*ids = append(*ids, id)
		*next++
	}
	return id, err
}
