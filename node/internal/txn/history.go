package txn

import (
	"context"
	"time"

	"github.com/cespare/xxhash/v2"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/peer"
)

// How much of a transaction is kept for a replay.
const (
	historyStatements = 1000
	historyRows       = 10_000
	historyBytes      = 1 << 20 // of parameters and rows
)

// history is what a transaction has run, and what its client has seen of it.
type history struct {
	enabled bool // false once it is too long, or has what cannot be repeated
	entries []*entry
	bytes   int64
	ids     idLog
}

// entry is one statement of a history.
type entry struct {
	Statement
	clock  time.Time
	closed bool
	seen   digest
}

// digest is what a client has seen of a result.
type digest struct {
	rows     int64
	hash     uint64
	end      bool // that there are no more rows
	counters exec.Counters
}

// add includes a row and returns its size in bytes.
func (d *digest) add(row []graph.Value) int64 {
	b := peer.Encoding.Append(nil, graph.List(row))
	d.rows++
	d.hash = d.hash*31 + xxhash.Sum64(b)
	return int64(len(b))
}

func (e *entry) close(c *cypher.Cursor) { e.closed, e.seen.counters = true, *c.Counters() }

func (h *history) enable() { h.enabled, h.ids.enabled = true, true }

// disable forgets the history. The store's transaction keeps drawing ids through h.ids.
func (h *history) disable() { *h = history{ids: idLog{source: h.ids.source}} }

// add makes e the entry of a statement that is about to run.
func (h *history) add(e *entry, s Statement) {
	*e = entry{Statement: s, clock: time.Now()}
	if !h.enabled {
		return
	}
	interleaved := len(h.entries) > 0 && !h.entries[len(h.entries)-1].closed
	if interleaved || s.Command() != nil || len(s.Shown()) > 0 || s.Alone() || len(h.entries) == historyStatements {
		h.disable()
		return
	}
	h.entries = append(h.entries, e)
	h.grow(exec.SizeOf([]graph.Value{graph.MapOf(s.Params)}))
}

// show notes a row that the client is about to get.
func (h *history) show(e *entry, row []graph.Value) {
	if !h.enabled {
		return
	}
	h.grow(e.seen.add(row))
	if e.seen.rows > historyRows {
		h.disable()
	}
}

func (h *history) grow(bytes int64) {
	if h.bytes += bytes; h.bytes > historyBytes {
		h.disable()
	}
}

// idLog gives a transaction that runs again the ids it had before. Nobody else has them, and its client may have seen
// them.
type idLog struct {
	source  graphstore.IDSource
	enabled bool
	nodes   issued[graph.NodeID]
	rels    issued[graph.RelID]
}

type issued[T any] struct {
	ids  []T
	next int
}

func (l *idLog) rewind() { l.nodes.next, l.rels.next = 0, 0 }

// NodeID implements graphstore.IDSource.
func (l *idLog) NodeID(ctx context.Context) (graph.NodeID, error) {
	if !l.enabled {
		return l.source.NodeID(ctx)
	}
	return l.nodes.take(ctx, l.source.NodeID)
}

// RelID implements graphstore.IDSource.
func (l *idLog) RelID(ctx context.Context) (graph.RelID, error) {
	if !l.enabled {
		return l.source.RelID(ctx)
	}
	return l.rels.take(ctx, l.source.RelID)
}

func (s *issued[T]) take(ctx context.Context, source func(context.Context) (T, error)) (T, error) {
	if s.next == len(s.ids) {
		id, err := source(ctx)
		if err != nil {
			return id, err
		}
		s.ids = append(s.ids, id)
	}
	s.next++
	return s.ids[s.next-1], nil
}
