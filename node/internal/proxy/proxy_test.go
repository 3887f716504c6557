package proxy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"graticule/bolt"
	"graticule/commit"
	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/internal/testing/golden"
	"graticule/node/internal/failure"
	"graticule/status"
)

// database is an executor's session, whose results have rows of 1 KiB. It calls at before each step.
type database struct {
	at       func(ctx context.Context, step string) error
	rows     int64
	produced atomic.Int64
	open     atomic.Int64 // results and transactions
}

func (d *database) step(ctx context.Context, name string) error {
	if d.at == nil {
		return nil
	}
	return d.at(ctx, name)
}

func (d *database) backend() Backend {
	return Backend{Accept: func(ctx context.Context, _ *Request) (Accepted, error) {
		return Accepted{Session: d}, d.step(ctx, "open")
	}}
}

func (d *database) Run(ctx context.Context, _ bolt.TxConfig, _ string, _ *graph.Map) (bolt.Result, error) {
	if err := d.step(ctx, "run"); err != nil {
		return nil, err
	}
	d.open.Add(1)
	return &result{d: d, ctx: ctx}, nil
}

func (d *database) Begin(context.Context, bolt.TxConfig) (bolt.Transaction, error) {
	d.open.Add(1)
	return transaction{d}, nil
}

type transaction struct{ d *database }

func (t transaction) Database() string               { return "" }
func (t transaction) Rollback(context.Context) error { t.d.open.Add(-1); return nil }

func (t transaction) Run(ctx context.Context, text string, params *graph.Map) (bolt.Result, error) {
	return t.d.Run(ctx, bolt.TxConfig{}, text, params)
}

func (t transaction) Commit(ctx context.Context) (string, error) {
	t.d.open.Add(-1)
	return "bookmark", t.d.step(ctx, "commit")
}

type result struct {
	bolt.Result
	d   *database
	ctx context.Context
}

func (r *result) Columns() []string             { return []string{"x"} }
func (r *result) Context() context.Context      { return r.ctx }
func (r *result) Summary() bolt.Summary         { return bolt.Summary{} }
func (r *result) Discard(context.Context) error { return nil }
func (r *result) Close(context.Context) error   { r.d.open.Add(-1); return nil }

func (r *result) Fetch(ctx context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	err, row := r.d.step(ctx, "fetch"), []graph.Value{graph.String(strings.Repeat("x", 1024))}
	for ; err == nil && limit != 0 && r.d.produced.Load() < r.d.rows; limit-- {
		r.d.produced.Add(1)
		err = emit(row)
	}
	return r.d.produced.Load() < r.d.rows, err
}

// lossy drops what is written once it is muted.
type lossy struct {
	net.Conn
	muted atomic.Bool
}

func (c *lossy) Write(b []byte) (int, error) {
	if c.muted.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// connect returns a transaction on d and the executor's end of its stream.
func connect(ctx context.Context, t *testing.T, d *database, explicit bool) (*Transaction, *lossy) {
	near, far := net.Pipe()
	conn, served := &lossy{Conn: far}, make(chan error)
	go func() { served <- Serve(context.Background(), conn, d.backend()) }()
	tx := NewTransaction(ctx, Executor{Conn: near, Name: "b"}, Request{Explicit: explicit})
	t.Cleanup(func() {
		tx.Close()
		if err := <-served; err != nil || d.open.Load() != 0 {
			t.Errorf("the executor ended with %v and left %d results or transactions open", err, d.open.Load())
		}
	})
	return tx, conn
}

func complete(tx *Transaction, effect Effect) error {
	r, err := tx.Run("query", nil, effect)
	if err == nil {
		_, err = r.Fetch(-1, func([]graph.Value) error { return nil })
	}
	if err == nil && tx.request.Explicit {
		_, err = tx.Commit()
	}
	return err
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if err == nil || failure.Of(err).Code != code {
		t.Errorf("got %v, want %s", err, code)
	}
}

func TestLostExecutorIsRetryableOnlyIfNothingCanHaveCommitted(t *testing.T) {
	const retry, unknown = status.DatabaseUnavailable, status.TransactionCommitFailed
	for name, c := range map[string]struct {
		explicit bool
		effect   Effect
		want     []string // by step
	}{
		"auto-commit read":    {false, Reads, []string{retry, retry, retry}},
		"auto-commit update":  {false, Writes, []string{retry, retry, unknown}},
		"auto-commit batches": {false, CommitsItself, []string{retry, unknown, unknown}},
		"explicit read":       {true, Reads, []string{retry, retry, retry, retry}},
		"explicit update":     {true, Writes, []string{retry, retry, retry, unknown}},
		"explicit batches":    {true, CommitsItself, []string{retry, unknown, unknown, unknown}},
	} {
		for i, want := range c.want {
			step := []string{"open", "run", "fetch", "commit"}[i]
			for _, fault := range []string{"closed", "silent"} {
				t.Run(name+"/"+fault+" at "+step, func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						d := &database{}
						tx, conn := connect(t.Context(), t, d, c.explicit)
						d.at = func(_ context.Context, now string) error {
							if now == "run" && step == "open" && c.effect == CommitsItself {
								t.Error("a statement that commits ran in an attempt that may be repeated")
							}
							if now == step && fault == "closed" {
								return conn.Close()
							}
							conn.muted.CompareAndSwap(false, now == step)
							return nil
						}
						began := time.Now()
						err := complete(tx, c.effect)
						wantCode(t, err, want)
						if errors.Is(err, ErrNotStarted) != (step == "open") || time.Since(began) > silenceCommit {
							t.Errorf("after %v: %v", time.Since(began), err)
						}
					})
				})
			}
		}
	}
}

func TestCancelledCommitReportsTheExecutorsOutcome(t *testing.T) {
	for _, outcome := range []error{nil, commit.ErrOutcomeUnknown} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			tx, _ := connect(ctx, t, &database{at: func(ctx context.Context, step string) error {
				if step != "commit" {
					return nil
				}
				cancel(status.Ended(status.TransactionTimedOut, "Too slow."))
				<-ctx.Done()
				wantCode(t, context.Cause(ctx), status.TransactionTimedOut)
				return outcome
			}}, true)
			if err := complete(tx, Writes); outcome != nil {
				wantCode(t, err, status.TransactionCommitFailed)
			} else if err != nil {
				t.Errorf("a committed transaction failed: %v", err)
			}
		})
	}
}

func TestSlowClientStopsTheExecutor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &database{rows: 20_000}
		tx, _ := connect(t.Context(), t, d, false)
		r, err := tx.Run("query", nil, Reads)
		if err != nil {
			t.Fatal(err)
		}
		var got int64
		more, err := r.Fetch(-1, func([]graph.Value) error {
			if got++; got%5000 == 1 {
				time.Sleep(time.Minute) // heartbeats keep the stream open
				if ahead := d.produced.Load() - got; ahead > (window+1)*batchSize/1024 {
					t.Errorf("the executor is %d rows ahead", ahead)
				}
			}
			return nil
		})
		if more || err != nil || got != d.rows {
			t.Errorf("%d rows, more = %v, error %v", got, more, err)
		}
	})
}

func TestDrainLetsTransactionsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var streams Streams
		d := &database{}
		open := func() (*Transaction, error) {
			near, far := net.Pipe()
			go func() { _ = streams.Serve(t.Context(), "a", far, d.backend()) }()
			tx := NewTransaction(t.Context(), Executor{Conn: near}, Request{Explicit: true})
			t.Cleanup(tx.Close)
			_, err := tx.Run("query", nil, Writes)
			return tx, err
		}
		streams.Start()
		quick, _ := open()
		slow, _ := open()
		grace, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		go streams.Drain(grace)
		synctest.Wait()
		if _, err := open(); !errors.Is(err, ErrNotStarted) {
			t.Errorf("a new transaction: %v", err)
		}
		if _, err := quick.Commit(); err != nil {
			t.Error(err)
		}
		<-grace.Done()
		synctest.Wait()
		_, err := slow.Commit()
		wantCode(t, err, status.DatabaseUnavailable)
	})
}

func sampleFrames(t testing.TB) []golden.Bytes {
	values := graph.NewMap(1)
	values.Put("n", graph.Int(1))
	asJSON := func(kind byte, v any) []byte {
		b, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return appendFrame(nil, kind, b)
	}
	request := Request{
		"d1", 7, "alice", "u1", "bob", nil, true, false, true, true, true, []string{"FB:"}, new(time.Second), Map{values},
		"", 0, "bolt-1", "client:1", "gateway:7687", "eu", make([]byte, 24),
	}
	sum := summaryOf(bolt.Summary{
		Type: "rw", Database: "neo4j", Bookmark: "FB:", Counters: values, HasRows: true,
		Profile:       &bolt.PlanNode{Operator: "Create", Arguments: values, Rows: 1, DBHits: 2, Children: []*bolt.PlanNode{{}}},
		Notifications: []status.Notification{{Code: "c", GQLStatus: "01N42"}},
	})
	return []golden.Bytes{
		{Name: "open", Data: asJSON(frameOpen, request)},
		{Name: "run", Data: appendFrame(nil, frameRun, encoding.AppendMap(packstream.AppendString(nil, "RETURN $n"), values))},
		{Name: "fetch", Data: appendFrame(nil, frameFetch, []byte{1, 1})},
		{Name: "credit", Data: appendFrame(nil, frameCredit, []byte{1})},
		{Name: "discard", Data: appendFrame(nil, frameDiscard, []byte{1})},
		{Name: "close", Data: appendFrame(nil, frameClose, []byte{1})},
		{Name: "heartbeat", Data: appendFrame(nil, frameHeartbeat, nil)},
		{Name: "commit", Data: appendFrame(nil, frameCommit, nil)},
		{Name: "cancel", Data: asJSON(frameCancel, status.New(status.Terminated, "25N14", "m"))},
		{Name: "rows", Data: appendFrame(nil, frameRows, encoding.Append(nil, graph.List([]graph.Value{graph.UUIDOf(1, 2)})))},
		{Name: "reply", Data: asJSON(frameReply, reply{Leader: "s1", Columns: []string{"n"}, Summary: sum, Bookmark: "FB:"})},
	}
}

func TestGoldenImplicitRequest(t *testing.T) {
	b, err := json.Marshal(Request{Database: "d1", Explicit: true, Implicit: true})
	if err != nil {
		t.Fatal(err)
	}
	var read Request
	pinned := golden.Check(t, "implicit.golden", golden.Bytes{Name: "open", Data: b})
	if err := json.Unmarshal(pinned[0].Data, &read); err != nil || !read.Implicit {
		t.Errorf("read as %+v, error %v", read, err)
	}
}

func TestGoldenFrames(t *testing.T) {
	for _, pinned := range golden.Check(t, "frames.golden", sampleFrames(t)...) {
		f, err := readFrame(bytes.NewReader(pinned.Data), nil)
		if err != nil || !bytes.Equal(appendFrame(nil, f.kind, f.payload), pinned.Data) {
			t.Errorf("%s: read as %v, error %v", pinned.Name, f, err)
		}
		if f.kind == frameRows && decoder(f.payload).List()[0].UUIDText() != graph.UUIDOf(1, 2).UUIDText() {
			t.Error("the UUID changed")
		}
	}
}

// replay is a stream that delivers fixed bytes and drops what is written.
type replay struct {
	net.Conn
	input *bytes.Reader
}

func (r replay) Read(b []byte) (int, error)      { return r.input.Read(b) }
func (r replay) Write(b []byte) (int, error)     { return len(b), nil }
func (r replay) SetReadDeadline(time.Time) error { return nil }
func (r replay) Close() error                    { return nil }

func FuzzServe(f *testing.F) {
	var stream []byte
	for _, sample := range sampleFrames(f) {
		stream = append(stream, sample.Data...)
		f.Add(sample.Data)
		f.Add(bytes.Clone(stream))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		d := &database{rows: 3}
		if err := Serve(t.Context(), replay{input: bytes.NewReader(input)}, d.backend()); err != nil || d.open.Load() != 0 {
			t.Errorf("error %v, %d left open", err, d.open.Load())
		}
	})
}
