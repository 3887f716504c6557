package exec

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

const (
	// aheadRows and aheadBytes bound the rows whose fragments are started together, at the cost of one round trip.
	aheadRows  = 16384
	aheadBytes = 16 << 20
	// aheadRowsMin is the first such batch before a small LIMIT. It still covers a fan-out over many constituents.
	aheadRowsMin = 256
)

// fragmentStream is the result of all invocations of a fragment that were sent to one constituent together.
type fragmentStream struct {
	rows    FragmentRows  // nil if it was refused
	indexed bool          // rows begin with the index of their invocation
	held    []graph.Value // the first row of a later invocation
	err     error
}

func (s *fragmentStream) close() {
	if s.rows != nil {
		s.rows.Close()
	}
}

// invocation is one row's share of a stream. An error is kept until that row reaches the fragment.
type invocation struct {
	stream *fragmentStream
	index  int64
	err    error
}

// each puts the rows of the invocation into f, one by one.
func (c *invocation) each(r *eval.Run, x *remote, f eval.Frame, emit func() error) error {
	if c.err != nil {
		return c.err
	}
	for s := c.stream; s.err == nil; {
		row := s.held
		if s.held = nil; row == nil {
			if row, s.err = s.rows.Next(); row == nil {
				break
			}
		}
		if s.indexed {
			if index := row[0].AsInt(); index > c.index {
				s.held = row
				break
			} else if index < c.index { // of an invocation that was left early
				continue
			}
			row = row[1:]
		}
		for i, slot := range x.results {
			f[slot] = row[i]
		}
		if err := r.Alive(); err != nil {
			return err
		}
		if err := emit(); err != nil {
			return err
		}
	}
	return c.stream.err
}

// startedAhead holds the invocations of some fragments for a batch of rows. Each constituent gets one statement for each
// fragment, and all of them run at once. The operators then run row by row as usual, and find their results waiting.
type startedAhead struct {
	r           *eval.Run
	remotes     []*remote
	invocations [][]invocation // by fragment and row
	streams     []*fragmentStream
}

// startAhead returns nil if there are no fragments.
func startAhead(r *eval.Run, remotes []*remote, rows []eval.Frame) *startedAhead {
	if len(remotes) == 0 {
		return nil
	}
	if executionOf(r).ahead == nil {
		executionOf(r).ahead = map[*remote]*invocation{}
	}
	a := &startedAhead{r: r, remotes: remotes}
	for _, x := range remotes {
		a.invocations = append(a.invocations, a.start(x, rows))
	}
	return a
}

func (a *startedAhead) start(x *remote, rows []eval.Frame) []invocation {
	r, calls, first := a.r, make([]invocation, len(rows)), 0
	if started := executionOf(r).ahead[x]; started != nil { // by an enclosing operator
		calls[0], first = *started, 1
	}
	var graphs []string
	arguments := map[string][]graph.Value{}
	for i := first; i < len(rows); i++ {
		to, err := x.graph.resolve(r, rows[i])
		var args []graph.Value
		if err == nil {
			args = append(make([]graph.Value, 0, 1+len(x.imports)), graph.Int(int64(i)))
			args, err = x.arguments(args, rows[i], x.imports, x.shape.Imports, to)
		}
		if calls[i].index, calls[i].err = int64(i), err; err != nil {
			continue
		}
		if arguments[to] == nil {
			graphs = append(graphs, to)
		}
		arguments[to] = append(arguments[to], graph.List(args))
	}
	for _, to := range graphs {
		stream := x.start(r, to, arguments[to], x.expected(r, rows[0]))
		a.streams = append(a.streams, stream)
		for _, args := range arguments[to] {
			calls[args.AsList()[0].AsInt()].stream = stream
		}
	}
	return calls
}

// at makes the fragments use the invocations of row i.
func (a *startedAhead) at(i int) {
	if a == nil {
		return
	}
	for k, x := range a.remotes {
		executionOf(a.r).ahead[x] = &a.invocations[k][i]
	}
}

func (a *startedAhead) close() {
	if a == nil {
		return
	}
	for _, x := range a.remotes {
		delete(executionOf(a.r).ahead, x)
	}
	for _, s := range a.streams {
		s.close()
	}
}

// subquery compiles the body of a CALL. On a composite database it notes the fragments that the incoming row decides.
func (c *compiler) subquery(cl *logical.Apply, outer *eval.Scope) *queryPlan {
	cut := c.cutting
	if cut == nil {
		return c.query(cl.Body, !cl.Scoped)
	}
	for _, part := range cl.Query.Parts {
		cut.callers[part] = outer
	}
	before, width := len(cut.remotes), c.Width
	plan := c.query(cl.Body, !cl.Scoped)
	decided := slices.DeleteFunc(slices.Clone(cut.remotes[before:]), func(x *remote) bool { return x.needs > width })
	if i := slices.IndexFunc(decided, func(x *remote) bool { return x.writes }); i >= 0 {
		plan.writer = decided[i]
	}
	// Beside a write, a fragment must see what the earlier rows have done, so only a sole one can take all rows at once.
	if sole := len(cl.Query.Parts) == 1 && cl.Query.Next == nil && cut.Parts[cl.Query.Parts[0]] != nil; sole ||
		!cl.Body.Writes() {
		plan.ahead = slices.DeleteFunc(decided, func(x *remote) bool { return x.guarded })
	}
	if cl.Transactions != nil {
		cut.remotes = cut.remotes[:before]
	}
	return plan
}

// independent returns the fragments that can start with the statement.
func (c *compiler) independent() []*remote {
	if c.cutting == nil || c.Writes || c.alone || len(c.cutting.remotes) < 2 {
		return nil
	}
	return slices.DeleteFunc(c.cutting.remotes, func(x *remote) bool { return x.needs > 0 })
}

// batching makes the stage of a CALL start the fragments of its subquery for many rows at a time.
func (q *queryPlan) batching(apply stage) stage {
	if len(q.ahead) == 0 {
		return apply
	}
	return func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		s := &aheadSink{r: r, remotes: q.ahead, apply: apply(r, next, enough), enough: enough, bytesMax: aheadBytes}
		for _, limit := range []int64{executionOf(r).account.Limit, executionOf(r).account.Pool.limit()} {
			if limit > 0 {
				s.bytesMax = min(s.bytesMax, limit/8)
			}
		}
		return s
	}
}

func (p *MemoryPool) limit() int64 {
	if p == nil {
		return 0
	}
	return p.Limit
}

type aheadSink struct {
	r       *eval.Run
	remotes []*remote
	apply   eval.Sink
	enough  *eval.Enough

	rows           []eval.Frame
	rowsMax        int
	held, bytesMax int64
}

func (s *aheadSink) Push(f eval.Frame) error {
	if s.rowsMax == 0 {
		s.rowsMax = aheadRows
		if n := s.remotes[0].expected(s.r, f); n >= 0 {
			s.rowsMax = int(min(max(n, aheadRowsMin), aheadRows))
		}
	}
	var before eval.Frame
	if len(s.rows) > 0 {
		before = s.rows[len(s.rows)-1]
	}
	size := eval.FrameSize(f, before)
	for _, x := range s.remotes { // what is sent is a copy for each row, even of a value that rows share
		for _, slot := range x.imports {
			size += eval.ValueSize(f[slot])
		}
	}
	if err := s.r.Grow(size); err != nil {
		return err
	}
	s.rows, s.held = append(s.rows, slices.Clone(f)), s.held+size
	if len(s.rows) < s.rowsMax && s.held < s.bytesMax {
		return nil
	}
	s.rowsMax = min(8*s.rowsMax, aheadRows)
	return s.flush()
}

func (s *aheadSink) flush() error {
	rows, held := s.rows, s.held
	if s.rows, s.held = nil, 0; len(rows) == 0 {
		return nil
	}
	defer s.r.Shrink(held)
	ahead := startAhead(s.r, s.remotes, rows)
	defer ahead.close()
	for i, f := range rows {
		ahead.at(i)
		if err := s.apply.Push(f); err != nil {
			return err
		}
	}
	return nil
}

func (s *aheadSink) Done() error {
	if err := s.flush(); err != nil && err != error(s.enough) {
		return err
	}
	return s.apply.Done()
}

// endAtGraphChange ends the batch of IN TRANSACTIONS before a row that writes to another constituent.
func (s *batchSink) endAtGraphChange(f eval.Frame) error {
	if s.plan.writer == nil {
		return nil
	}
	to, _ := s.plan.writer.graph.resolve(s.r, f) // an error belongs to the row's batch, which meets it again
	if to == s.graph {
		return nil
	}
	s.graph = to
	return s.abandonOn(s.flush())
}

// started returns how many fragments enclosing operators may start so far.
func (cut *cutting) started() int {
	if cut == nil {
		return 0
	}
	return len(cut.remotes)
}

// guard notes that the fragments from the given one on stand behind something that may drop rows.
func (cut *cutting) guard(from int) {
	for i := from; i < cut.started(); i++ {
		cut.remotes[i].guarded = cut.remotes[i].needs > 0
	}
}
