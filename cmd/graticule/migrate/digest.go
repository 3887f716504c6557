package migrate

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/packstream"
)

// digest sums up a graph, whatever the order of its entities, labels and properties. It guards against accidents,
// not against an adversary.
type digest struct {
	nodes, relationships int64
	hash                 uint64
}

func (d digest) String() string {
	return fmt.Sprintf("%d nodes, %d relationships, content hash %016x", d.nodes, d.relationships, d.hash)
}

// hasher takes the parts of an entity, then the entity.
type hasher struct {
	digest digest
	parts  uint64
	buf    []byte
}

// part adds a property, or with a null value a label or type.
func (h *hasher) part(name string, v graph.Value) {
	o := packstream.Options{UTC: true}
	h.buf = o.Append(packstream.AppendString(h.buf[:0], name), v)
	h.parts += xxhash.Sum64(h.buf)
}

func (h *hasher) node(id graph.NodeID) {
	h.digest.nodes++
	h.entity(id)
}

func (h *hasher) relationship(name string, start, end graph.NodeID) {
	h.digest.relationships++
	h.part(name, graph.Null)
	h.entity(start, end)
}

func (h *hasher) entity(nodes ...graph.NodeID) {
	h.buf = binary.BigEndian.AppendUint64(h.buf[:0], h.parts)
	for _, id := range nodes {
		h.buf = binary.BigEndian.AppendUint64(h.buf, uint64(id))
	}
	h.digest.hash += xxhash.Sum64(h.buf)
	h.parts = 0
}

// digestOf reads a whole store the way queries do.
func digestOf(ctx context.Context, store *graphstore.Store, progress func(rows int)) (digest, error) {
	tx, err := store.Begin(ctx, graphstore.TxConfig{})
	if err != nil {
		return digest{}, err
	}
	defer tx.Close()
	var h hasher
	if err = h.storedNodes(ctx, tx, progress); err == nil {
		err = h.storedRelationships(ctx, tx, progress)
	}
	return h.digest, err
}

func (h *hasher) storedNodes(ctx context.Context, tx *graphstore.Tx, progress func(int)) error {
	cursor, ids := tx.ScanNodes(), make([]graph.NodeID, batchRows)
	defer func() { _ = cursor.Close() }()
	var properties []graph.Property
	for ctx.Err() == nil {
		n, err := cursor.Next(ids)
		if n == 0 || err != nil {
			return err
		}
		var labels graph.LabelSets
		if err := tx.NodeLabels(ids[:n], &labels); err != nil {
			return err
		}
		for i, id := range ids[:n] {
			if properties, err = tx.NodeProperties(id, properties[:0]); err != nil {
				return err
			}
			for _, p := range properties {
				h.part(tx.KeyName(p.Key), p.Value)
			}
			for _, label := range labels.Label[labels.Offset[i]:labels.Offset[i+1]] {
				h.part(tx.LabelName(label), graph.Null)
			}
			h.node(id)
		}
		progress(n)
	}
	return ctx.Err()
}

func (h *hasher) storedRelationships(ctx context.Context, tx *graphstore.Tx, progress func(int)) error {
	cursor, ids, ends := tx.ScanRels(graph.AnyType), make([]graph.RelID, batchRows), make([]graph.RelEnds, batchRows)
	defer func() { _ = cursor.Close() }()
	var properties []graph.Property
	for ctx.Err() == nil {
		n, err := cursor.Next(ids, ends)
		if n == 0 || err != nil {
			return err
		}
		for i, id := range ids[:n] {
			if properties, err = tx.RelProperties(id, properties[:0]); err != nil {
				return err
			}
			for _, p := range properties {
				h.part(tx.KeyName(p.Key), p.Value)
			}
			h.relationship(tx.TypeName(ends[i].Type), ends[i].Start, ends[i].End)
		}
		progress(n)
	}
	return ctx.Err()
}
