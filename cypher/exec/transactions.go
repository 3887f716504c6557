package exec

import (
	"cmp"
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/match"
	"graticule/graph"
	"graticule/status"
)

// InnerTransaction is one transaction of CALL { … } IN TRANSACTIONS.
type InnerTransaction interface {
	Graph() Graph
	ID() string
	// Commit makes its writes durable; after an error there are none.
	Commit(ctx context.Context) error
	Rollback()
	// Failure gives an error of its Graph as the *status.Error a client sees. The host learns of the error by it,
	// so whoever goes on after one calls it too.
	Failure(err error) error
}

const defaultBatch = 1000 // rows of one inner transaction, as in Neo4j

// inTransactions compiles CALL { … } IN TRANSACTIONS: rows are taken in batches,
// each of which runs in a transaction of its own; with CONCURRENT several at
// once, their rows handed on in the order of the batches.
func (c *compiler) inTransactions(t *ast.InTransactions, plan *queryPlan, results []int, optional bool) stage {
	rows := eval.Constant(graph.Int(defaultBatch))
	if t.Rows != nil {
		rows = c.Expr(t.Rows)
	}
	var retryFor eval.Expr
	if t.RetryFor != nil {
		retryFor = c.Expr(t.RetryFor)
	}
	concurrent := eval.Constant(graph.Int(1))
	switch {
	case len(t.Disjoint) > 0: // one after another, batches never meet
		for _, e := range t.Disjoint {
			c.Expr(e)
		}
	case t.Concurrency != nil:
		concurrent = c.Expr(t.Concurrency)
	case t.Concurrent:
		concurrent = eval.Constant(graph.Int(int64(runtime.GOMAXPROCS(0))))
	}
	status := -1
	if t.Status != nil {
		if !t.Retry && (t.OnError == "" || t.OnError == "FAIL") {
			c.Fail(t, "", "REPORT STATUS can only be used when specifying ON ERROR CONTINUE or ON ERROR BREAK")
		}
		status = c.Bind(t.Status.Value, eval.AnyVar)
	}
	c.alone = true
	c.batchClauses++
	return func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		return &batchSink{r: r, next: next, enough: enough, plan: plan, results: results, optional: optional, size: rows, concurrent: concurrent, onError: t.OnError, status: status, retry: t.Retry, retryFor: retryFor}
	}
}

// nestedBatches refuses what would commit apart from a batch, and so again when that is retried.
func nestedBatches(what string) error {
	return status.New(status.TransactionStartFailed, "42N58", "%s cannot run within 'CALL { ... } IN TRANSACTIONS'.", what)
}

// renewed keeps all rows until their batches are committed. What follows is built
// then, over a graph that holds what they wrote.
type renewed struct {
	eagerSink
	rest func(last eval.Sink) eval.Sink
	last eval.Sink
	tail bool // what follows can be retried
}

func (s *renewed) Done() error {
	if host, ok := executionOf(s.rows.R).env.Host.(TailRetrier); ok && s.tail {
		return s.runTail(host)
	}
	if err := s.renew(s.last); err != nil {
		return err
	}
	return s.eagerSink.Done()
}

// fail hands on the rows at hand when a later batch has failed: theirs are committed.
func (s *renewed) fail() {
	if s.renew(s.last) == nil {
		_ = s.rows.Each(s.next.Push) // the error at hand is the first one
	}
}

// renew makes what follows.
func (s *renewed) renew(last eval.Sink) error {
	r := s.rows.R
	executionOf(r).waiting = nil
	g, err := executionOf(r).env.Host.Renew()
	if err != nil {
		return err
	}
	r.Graph, executionOf(r).env.Graph = g, g
	r.ForgetGraph()
	match.ForgetPlans(r)
	executionOf(r).kept = kept{}
	s.next = s.rest(last)
	return nil
}

type batchSink struct {
	r          *eval.Run
	next       eval.Sink
	enough     *eval.Enough
	plan       *queryPlan
	results    []int
	optional   bool // a row without results goes on with nulls
	size       eval.Expr
	concurrent eval.Expr // most batches at once
	onError    string
	status     int // slot of the report, -1: none
	rows       []eval.Frame
	held       int64         // bytes of rows
	running    []chan *batch // oldest first
	broken     bool          // ON ERROR BREAK has seen an error
	retry      bool
	retryFor   eval.Expr // seconds; nil: the default
	graph      string    // the constituent that rows write to
}

// batch is what became of some rows. Until it is received it belongs to the
// goroutine that carries it out.
type batch struct {
	rows     []eval.Frame // that came in
	held     int64        // bytes of them
	out      []eval.Frame // to hand on
	size     int64        // bytes of those
	id       string       // of the transaction, "" when none was begun
	counters Counters
	err      error
	panicked any
	reached  int    // the row that the last attempt got to
	rest     *batch // the rows from the first one that writes to another constituent
}

func (s *batchSink) Push(f eval.Frame) error {
	n, err := s.r.Count("OF ... ROWS", s.size, f)
	if err != nil {
		return err
	}
	if n == 0 {
		return status.New(status.ArgumentError, "50N42", "Invalid input. '0' is not a valid value. Must be a positive integer.")
	}
	if err := s.endAtGraphChange(f); err != nil {
		return err
	}
	size := eval.FrameSize(f, nil)
	if err := s.r.Grow(size); err != nil {
		return s.abandonOn(err)
	}
	s.held += size
	s.rows = append(s.rows, slices.Clone(f))
	if int64(len(s.rows)) < n {
		return nil
	}
	return s.abandonOn(s.flush())
}

func (s *batchSink) Done() error {
	err := s.flush()
	for err == nil && len(s.running) > 0 {
		err = s.finish()
	}
	if err = s.abandonOn(err); err != nil && err != error(s.enough) {
		return err
	}
	return s.next.Done()
}

// abandonOn waits, after an error, for the batches that run: their transactions
// end before the statement does.
func (s *batchSink) abandonOn(err error) error {
	if err != nil {
		for _, b := range s.running {
			s.count(<-b)
		}
		s.running = nil
	}
	return err
}

func (s *batchSink) count(b *batch) {
	for ; b != nil; b = b.rest {
		if b.err == nil && b.id != "" {
			executionOf(s.r).committed++
			executionOf(s.r).counters.Add(&b.counters)
		}
	}
}

// flush starts the rows at hand in a transaction. When as many run as may, it
// hands the outcome of the oldest on.
func (s *batchSink) flush() error {
	if len(s.rows) == 0 {
		return nil
	}
	b := &batch{rows: s.rows, held: s.held}
	s.rows, s.held = nil, 0
	if s.broken {
		return s.handOn(b)
	}
	most, err := s.r.Count("CONCURRENT", s.concurrent, b.rows[0])
	if err != nil {
		return err
	}
	patience, err := s.patience(most, b.rows[0])
	if err != nil {
		return err
	}
	ended := make(chan *batch, 1)
	s.running = append(s.running, ended)
	if most <= 1 {
		s.parts(b, patience)
		ended <- b
	} else {
		go func() {
			defer func() {
				if b.panicked = recover(); b.panicked != nil {
					b.err = errOthers // whoever waits for it panics, or has failed before
				}
				ended <- b
			}()
			s.parts(b, patience)
		}()
	}
	for int64(len(s.running)) >= max(most, 1) {
		if err := s.finish(); err != nil {
			return err
		}
	}
	return nil
}

// finish waits for the oldest batch and hands its outcome on.
func (s *batchSink) finish() error {
	b := <-s.running[0]
	s.running = s.running[1:]
	if b.panicked != nil {
		_ = s.abandonOn(b.err)
		panic(b.panicked)
	}
	for s.count(b); b != nil; b = b.rest {
		if b.err != nil {
			if s.onError != "CONTINUE" && s.onError != "BREAK" || s.r.Ctx.Err() != nil {
				return b.err
			}
			s.broken = s.onError == "BREAK"
		}
		if err := s.handOn(b); err != nil {
			return err
		}
	}
	return nil
}

// parts runs a batch, in several transactions if its rows turn out to write to several constituents.
func (s *batchSink) parts(b *batch, patience time.Duration) {
	for ; b != nil; b = b.rest {
		if s.attempts(b, patience); b.err != nil && s.onError != "CONTINUE" {
			return
		}
	}
}

// split ends a batch before the row that it has reached, if that has failed by writing to a second constituent, which a
// condition may have chosen. It reports whether it did.
func (b *batch) split(err error) bool {
	i := b.reached
	if e := status.As(err); i == 0 || e == nil || e.GQLStatus != "42N03" {
		return false
	}
	b.rows, b.rest = b.rows[:i:i], &batch{rows: b.rows[i:], rest: b.rest}
	return true
}

// handOn gives the rows of a batch to the next operator, with the report.
func (s *batchSink) handOn(b *batch) error {
	defer func() { s.r.Shrink(b.held) }()
	if err := s.r.Grow(b.size); err != nil {
		return err
	}
	b.held += b.size
	report := graph.NewMap(4)
	report.Put("started", graph.Bool(b.id != "" || b.err != nil))
	report.Put("committed", graph.Bool(b.err == nil && b.id != ""))
	report.Put("transactionId", graph.Null)
	report.Put("errorMessage", graph.Null)
	if b.id != "" {
		report.Put("transactionId", graph.String(b.id))
	}
	if b.err != nil {
		message := b.err.Error()
		if e := status.As(b.err); e != nil {
			message = e.Message
		}
		report.Put("errorMessage", graph.String(message))
	}
	if b.err != nil || b.id == "" {
		b.out = nil
		for _, f := range b.rows { // the rows of a failed batch have nulls
			for _, slot := range s.results {
				f[slot] = graph.Null
			}
			b.out = append(b.out, f)
		}
	}
	for _, f := range b.out {
		if s.status >= 0 {
			f[s.status] = graph.MapOf(report)
		}
		if err := s.next.Push(f); err != nil {
			return err
		}
	}
	return nil
}

// retryDefault is how long ON ERROR RETRY tries again, as in Neo4j.
const retryDefault = 30 * time.Second

// patience tells how long a batch is tried again. Batches that run at once may
// meet each other: those are tried again whether ON ERROR RETRY says so or not.
func (s *batchSink) patience(most int64, row eval.Frame) (time.Duration, error) {
	switch {
	case s.retryFor != nil:
		v, err := s.retryFor(s.r, row)
		return time.Duration(v.Number() * float64(time.Second)), err
	case s.retry || most > 1:
		return retryDefault, nil
	}
	return 0, nil
}

// mayPass tells whether it is of use to try again after an error: after one that
// passes, if that was asked for, and always when another transaction committed first,
// as auto-commit statements are run again then.
func (s *batchSink) mayPass(err error, patience time.Duration) bool {
	e := status.As(err)
	if e == nil {
		return false
	}
	return e.Code == status.Outdated || patience > 0 && (s.retry && e.Transient() || e.Code == status.DeadlockDetected)
}

// attempts runs a batch in one transaction, again and again while the error may pass.
func (s *batchSink) attempts(b *batch, patience time.Duration) {
	deadline := time.Now().Add(cmp.Or(patience, retryDefault))
	pause := time.Millisecond
	for {
		if b.err = s.attempt(b); b.err == nil || !s.mayPass(b.err, patience) || time.Now().After(deadline) {
			return
		}
		t := time.NewTimer(pause/2 + rand.N(pause))
		select {
		case <-s.r.Ctx.Done():
			t.Stop()
			b.err = context.Cause(s.r.Ctx)
			return
		case <-t.C:
		}
		pause = min(2*pause, time.Second)
	}
}

func (s *batchSink) attempt(b *batch) error {
	tx, err := executionOf(s.r).env.Host.Begin(s.r.Ctx)
	if err != nil {
		return err
	}
	b.id, b.out, b.size, b.counters = tx.ID(), nil, 0, Counters{}
	if err := s.solve(tx, b); err != nil {
		tx.Rollback()
		if s.r.Ctx.Err() != nil {
			return context.Cause(s.r.Ctx)
		}
		if b.split(err) {
			return s.attempt(b)
		}
		return tx.Failure(err)
	}
	return tx.Commit(s.r.Ctx)
}

// solve runs the rows of a batch. It touches nothing of s that changes.
func (s *batchSink) solve(tx InnerTransaction, b *batch) error {
	env := *executionOf(s.r).env
	env.Account = &Account{Pool: executionOf(s.r).account.Pool, Limit: executionOf(s.r).account.Limit} // ends with the inner transaction
	defer env.Account.Close()
	if composite, ok := tx.(InnerComposite); ok {
		env.Host = composite.Host()
	}
	env.inBatch = true
	inner := newRun(s.r.Ctx, &env)
	executionOf(inner).prepare, executionOf(inner).depth = executionOf(s.r).prepare, executionOf(s.r).depth
	defer inner.CloseFiles()
	inner.Graph, inner.Width, inner.Writes, inner.Context.Version = tx.Graph(), s.r.Width, true, s.r.Context.Version
	ahead := startAhead(inner, s.plan.ahead, b.rows)
	defer ahead.close()
	for i, f := range b.rows {
		ahead.at(i)
		b.reached = i
		if !s.plan.returns {
			if err := s.plan.run(inner, slices.Clone(f), func(eval.Frame) error { return nil }); err != nil {
				return err
			}
			b.out = append(b.out, f)
			continue
		}
		before := len(b.out)
		err := s.plan.run(inner, slices.Clone(f), func(got eval.Frame) error {
			row := slices.Clone(f)
			for i, slot := range s.plan.resultSlots() {
				row[s.results[i]] = got[slot]
			}
			b.out = append(b.out, row)
			size := eval.FrameSize(row, nil)
			b.size += size
			return inner.Grow(size)
		})
		if err != nil {
			return err
		}
		if s.optional && len(b.out) == before {
			for _, slot := range s.results {
				f[slot] = graph.Null
			}
			b.out = append(b.out, f)
		}
	}
	b.counters = executionOf(inner).counters
	return nil
}
