package graphstore

import (
	"math"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// A degreeReader answers for many nodes from a column of degrees, so that counting does not touch their edges. Like a
// property column it is a memo of the packed rows of a span, for one type or for all. It has a word per node: twice the
// degree, plus one if the node may have a self-loop.
type degreeReader struct {
	state *state
	dir   int
	types []graph.TypeID

	number graph.NodeID // of the span, plus one
	span   *paged.Span
	words  []uint32
}

// unknownDegree means that the row has to be read. It admits a self-loop.
const unknownDegree = math.MaxUint32

// word returns that of the first node. The others tell whether a column is worth making.
func (r *degreeReader) word(nodes []graph.NodeID) uint32 {
	id := nodes[0]
	if r.number != id/paged.SpanSize+1 {
		r.enter(nodes)
	}
	if r.words == nil || r.span.Changed(uint64(id)) {
		return unknownDegree
	}
	return r.words[id%paged.SpanSize]
}

func (r *degreeReader) enter(nodes []graph.NodeID) {
	r.number, r.span, r.words = nodes[0]/paged.SpanSize+1, r.state.edges.rows[r.dir].Span(uint64(nodes[0])), nil
	if r.span == nil || len(r.types) > 1 {
		return
	}
	key := uint32(graph.AnyType)
	if len(r.types) == 1 {
		if key = uint32(r.types[0]); r.types[0] == graph.AnyType {
			return
		}
	}
	if r.words = paged.Words[uint32](r.span.Memo(key)); r.words != nil || !r.span.WorthMemo(inFirstSpan(nodes)) {
		return
	}
	words, first := make([]uint32, paged.SpanSize), nodes[0]-nodes[0]%paged.SpanSize
	r.span.EachPacked(func(slot int, groups string) { words[slot] = degreeWord(first+graph.NodeID(slot), groups, r.types) })
	r.span.SetMemo(r.state.file, key, paged.Bytes(paged.FromWords(words)))
	r.words = words
}

func degreeWord(node graph.NodeID, groups string, types []graph.TypeID) uint32 {
	var g group
	var word uint64
	for groups != "" {
		if groups = g.cut(groups); !g.among(types) {
			continue
		}
		word += 2 * uint64(g.count)
		for i := 0; i < g.count && word&1 == 0; i++ {
			if g.size == denseEdge || g.at(i).other == node {
				word |= 1
			}
		}
	}
	return uint32(min(word, unknownDegree))
}

// add adds the degree of each node to out, without self-loops if asked to.
func (r *degreeReader) add(nodes []graph.NodeID, skipLoops bool, out []int64) {
	for i, id := range nodes {
		word := r.word(nodes[i:])
		if word == unknownDegree {
			out[i] += int64(r.state.edges.degree(id, r.dir, r.types))
		} else {
			out[i] += int64(word / 2)
		}
		if skipLoops && word&1 == 1 {
			r.state.edges.between(id, id, r.dir, r.types, func(graph.RelID, graph.TypeID) { out[i]-- })
		}
	}
}
