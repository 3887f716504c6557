package graphstore

import (
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// scattered guesses whether there are several ids in no order.
func scattered(ids []graph.NodeID) bool { return len(ids) >= 4 && ids[3]-ids[0] > paged.SpanSize }

// gather appends the values of some of the scattered ids, and returns their number. It finds some columns first and then
// reads them, so that the cache misses overlap.
func (tx *Tx) gather(ids []graph.NodeID, key graph.KeyID, out *graph.Column) int {
	var columns [gatherMax]column
	ids = ids[:min(len(ids), len(columns))]
	if tx.columns == nil {
		tx.columns = new(columnTables)
	}
	known := tx.columns.of(tx, key, len(ids))
	for i, id := range ids {
		number := uint64(id / paged.SpanSize)
		if number < uint64(len(known)) && known[number] != "" {
			columns[i] = known[number]
			continue
		}
		if span := tx.state.nodes.Span(uint64(id)); span != nil && !span.Changed(uint64(id)) {
			if columns[i] = column(span.Memo(uint32(key))); known != nil && span.Clean() {
				known[number] = columns[i]
			}
		}
		if columns[i] == "" {
			ids = ids[:i]
			break
		}
	}
	if out.Boxed || out.Mixed {
		tx.gatherValues(columns[:len(ids)], ids, key, out)
		return len(ids)
	}
	n, bits := 0, out.Bits[len(out.Bits):][:len(ids)]
	for want := out.Kind; n < len(ids); n++ {
		kind, word := columns[n].at(ids[n])
		if kind != want {
			break
		}
		bits[n] = word
	}
	out.Bits = out.Bits[:len(out.Bits)+n]
	return n
}

const gatherMax = 64

// gatherValues appends the value of each node from its column. It touches all of them before it decodes one.
func (tx *Tx) gatherValues(columns []column, ids []graph.NodeID, key graph.KeyID, out *graph.Column) {
	var kinds [gatherMax]graph.Kind
	var words [gatherMax]uint64
	var room [gatherMax]graph.NodeID
	long := room[:0] // whose values are only in their rows
	for i, id := range ids {
		kinds[i], words[i] = columns[i].at(id)
	}
	for i, id := range ids {
		if kinds[i] == kindOther && words[i] == 0 {
			long = append(long, id)
		} else if kinds[i] == kindOther {
			kinds[i] = graph.Kind(columns[i][words[i]>>8])
		}
	}
	for some := range slices.Chunk(long, paged.PrefetchMax) {
		paged.Prefetch(&tx.state.nodes.Table, some)
	}
	for i, id := range ids {
		if kinds[i] == graph.KindNull {
			out.Append(graph.Null)
		} else {
			out.Append(tx.columnValue(columns[i], id, key))
		}
	}
}

// columnTables spares a transaction that reads many scattered nodes the walk through the directory for each.
type columnTables struct {
	state *state
	reads uint64                   // since the last table was made
	byKey map[graph.KeyID][]column // by span; only of those without changed rows
}

// of returns the table of a key for n more reads, or nil. A table is made once the reads have paid for it. It would keep
// evicted columns in memory, so there is none beside a full cache.
func (c *columnTables) of(tx *Tx, key graph.KeyID, n int) []column {
	if tx.cfg.Write || tx.state != c.state || tx.state.file.Evicting() {
		*c = columnTables{state: tx.state}
		return nil
	}
	table, spans := c.byKey[key], tx.state.nodes.Limit()/paged.SpanSize
	if c.reads += uint64(n); table == nil && c.reads > 4*spans {
		if c.byKey == nil {
			c.byKey = map[graph.KeyID][]column{}
		}
		table = make([]column, spans)
		c.byKey[key], c.reads = table, 0
	}
	return table
}
