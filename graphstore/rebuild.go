package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// rebuild derives the pages from all records, in memory that does not grow with their number.
func (s *Store) rebuild(st *state, p *pageFiles) error {
	p.schedule.backlog = manifestBacklog
	var records recordReader
	var lastNode uint64
	err := scanRecords(s.db, prefixNode, &records, p.file, func(id uint64, r row) {
		st.putNode(graph.NodeID(id), r)
		lastNode = id
	})
	if err != nil {
		return err
	}
	edges := edgeLoader{file: p.file, width: (lastNode/edgeBuckets/paged.SpanSize + 1) * paged.SpanSize}
	err = scanRecords(s.db, prefixRel, &records, p.file, func(id uint64, r row) {
		ends := r.ends()
		st.rels.put(id, r)
		st.set(&st.types, uint32(ends.Type)).put(id, true)
		edges.add(groupKey{ends.Start, 0, ends.Type}, edge{graph.RelID(id), ends.End})
		edges.add(groupKey{ends.End, 1, ends.Type}, edge{graph.RelID(id), ends.Start})
	})
	if err != nil {
		return err
	}
	if records.duplicates > 0 {
		s.cfg.Logger.Warn("records hold a property key more than once; the first value counts",
			"store", s.cfg.Dir, "ignored_values", records.duplicates)
	}
	return edges.finish(&st.edges)
}

func scanRecords(db *pebble.DB, prefix byte, records *recordReader, f *paged.File, put func(uint64, row)) (err error) {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{prefix}, UpperBound: []byte{prefix + 1}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	n := 0
	for it.First(); it.Valid(); it.Next() {
		r, err := records.read(it)
		if err != nil {
			return err
		}
		put(binary.BigEndian.Uint64(it.Key()[1:]), r)
		if n++; n%64 == 0 {
			if err := f.Err(); err != nil {
				return fmt.Errorf("write pages: %w", err)
			}
		}
	}
	return nil
}

const edgeBuckets = 256

// An edgeLoader partitions edges by ranges of nodes, so that the adjacency is written one range at a time instead of
// at random. Within a node, edges keep the order in which they were added.
type edgeLoader struct {
	file    *paged.File
	width   uint64 // nodes per bucket
	buckets [2][edgeBuckets]*paged.Queue
	record  []byte
}

type pendingEdge struct {
	edge
	node graph.NodeID
	typ  graph.TypeID
}

const pendingEdgeSize = 32

func (l *edgeLoader) add(k groupKey, e edge) {
	q := &l.buckets[k.dir][min(uint64(k.node)/l.width, edgeBuckets-1)]
	if *q == nil {
		*q = paged.NewQueue(l.file)
	}
	l.record = l.record[:0]
	for _, u := range [...]uint64{uint64(k.node), uint64(k.typ), uint64(e.rel), uint64(e.other)} {
		l.record = binary.AppendUvarint(l.record, u)
	}
	(*q).Push(l.record)
}

func (l *edgeLoader) finish(into *adjacency) error {
	var batch, spare []pendingEdge
	for dir := range l.buckets {
		for i := range edgeBuckets {
			for l.buckets[dir][i] != nil {
				if batch = popEdges(l.buckets[dir][i], batch[:0], l.file.WorkBytes()/pendingEdgeSize); len(batch) == 0 {
					l.buckets[dir][i] = nil
				}
				batch, spare = sortByNode(batch, spare)
				into.addAll(dir, batch)
				if err := l.file.Err(); err != nil {
					return fmt.Errorf("write pages: %w", err)
				}
			}
		}
	}
	return nil
}

func popEdges(q *paged.Queue, batch []pendingEdge, limit int) []pendingEdge {
	for len(batch) < limit {
		record, ok := q.Pop()
		if !ok {
			break
		}
		node, at := paged.Uvarint(record, 0)
		typ, at := paged.Uvarint(record, at)
		rel, at := paged.Uvarint(record, at)
		other, _ := paged.Uvarint(record, at)
		batch = append(batch, pendingEdge{edge{graph.RelID(rel), graph.NodeID(other)}, graph.NodeID(node), graph.TypeID(typ)})
	}
	return batch
}

// sortByNode is a stable radix sort. It returns the sorted edges and the other buffer.
func sortByNode(edges, spare []pendingEdge) (_, _ []pendingEdge) {
	var differing graph.NodeID
	for i := range edges {
		differing |= edges[i].node ^ edges[0].node
	}
	spare = slices.Grow(spare[:0], len(edges))[:len(edges)]
	for shift := 0; differing>>shift != 0; shift += 8 {
		var next [256]int
		for i := range edges {
			next[byte(edges[i].node>>shift)]++
		}
		at := 0
		for digit, n := range next {
			next[digit], at = at, at+n
		}
		for _, e := range edges {
			spare[next[byte(e.node>>shift)]] = e
			next[byte(e.node>>shift)]++
		}
		edges, spare = spare, edges
	}
	return edges, spare
}

// addAll adds edges, which are sorted by node, with one change per group.
func (a *adjacency) addAll(dir int, batch []pendingEdge) {
	var edges []edge
	for len(batch) > 0 {
		n := 1
		for n < len(batch) && batch[n].node == batch[0].node {
			n++
		}
		for left := batch[:n]; len(left) > 0; {
			k, others := groupKey{left[0].node, dir, left[0].typ}, left[:0]
			edges = edges[:0]
			for _, e := range left {
				if e.typ == k.typ {
					edges = append(edges, e.edge)
				} else {
					others = append(others, e)
				}
			}
			a.add(k, edges...)
			left = others
		}
		batch = batch[n:]
	}
}
