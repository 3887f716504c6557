package activity

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/observe"
	"graticule/node/internal/querystats"
)

// Statement is the record of one statement: Start, then Prepared if it compiles, Running if it may run, then End.
type Statement struct {
	tx       *Transaction
	text     string
	params   *graph.Map
	started  time.Time
	prepared *cypher.Prepared
	number   uint64 // 0 until it runs

	took     atomic.Int64 // nanoseconds; 0 until it has ended
	progress atomic.Pointer[func() string]

	recording sync.Mutex // guards the fields below
	recorded  []string   // see Transaction.once
	effects   []string   // for its line in the security log
}

// Start begins the record of a statement of t.
func (s *Statement) Start(t *Transaction, text string, params *graph.Map) {
	s.tx, s.text, s.params, s.started = t, text, params, t.started
	if t.request.Explicit {
		s.started = time.Now()
	}
	if t.waits != nil && t.request.QueryLog.Begins {
		s.logStart()
	}
}

// Prepared notes the compiled statement.
func (s *Statement) Prepared(p *cypher.Prepared) {
	s.prepared = p
	tr := &s.tx.trace
	tr.writes = tr.writes || p.Writes() && !p.Explain()
	if tr.subject == nil || p.Administers() {
		tr.subject = p
	}
}

// Running makes the statement the one that its transaction shows.
func (s *Statement) Running() {
	s.number = s.tx.tracker.statements.Add(1)
	s.tx.statement.Store(s)
}

// ID is the id that users see.
func (s *Statement) ID() string { return "query-" + strconv.FormatUint(s.number, 10) }

// Text returns the statement as the client sent it.
func (s *Statement) Text() string { return s.text }

// ShowProgress adds the status of a long job to SHOW TRANSACTIONS, until done is called.
func (s *Statement) ShowProgress(status func() string) (done func()) {
	outer := s.progress.Swap(&status)
	return func() { s.progress.CompareAndSwap(&status, outer) }
}

// Delegate ends the record of a statement that runs in another transaction, which accounts for it.
func (s *Statement) Delegate() { s.took.Store(int64(max(time.Since(s.started), 1))) }

// End ends the record; err is what the client is told.
func (s *Statement) End(rows int64, err error) {
	t, took := s.tx, max(time.Since(s.started), 1)
	s.took.Store(int64(took))
	origin := t.request.Client.Origin
	if s.number != 0 && origin != Forwarded && t.routedTo.Load() == nil {
		t.observeLatency(took)
	}
	if s.prepared != nil && t.number != 0 && origin == Direct && !t.request.Constituent && !t.hidden() {
		t.tracker.Server.Metrics.Queries.Record(querystats.Execution{
			Database: t.accountedTo(s.prepared), User: t.account, Statement: s.prepared.Source(),
			Took: took, Rows: rows, Failed: err != nil,
		})
	}
	if t.waits != nil {
		s.logEnd(took, rows, err)
	}
	s.audit(err)
}

func (t *Transaction) observeLatency(took time.Duration) {
	histogram := t.latency
	if histogram == nil {
		histogram = t.tracker.Server.Metrics.Statements.WithLabelValues(t.request.Database)
	}
	if t.Sampled() {
		observe.Latency(t.ctx, histogram, took)
	} else {
		histogram.Observe(took.Seconds())
	}
}

// elapsed returns how long the statement has run, and whether it has ended.
func (s *Statement) elapsed() (took time.Duration, ended bool) {
	if took := s.took.Load(); took != 0 {
		return time.Duration(took), true
	}
	return time.Since(s.started), false
}
