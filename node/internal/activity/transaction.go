package activity

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/node/internal/observe"
	"graticule/node/internal/securitylog"
)

// Origin says how a transaction reached this server.
type Origin int

const (
	// Direct is a client's own connection.
	Direct Origin = iota
	// Routed is a transaction of another server's client. That server accounts for it.
	Routed
	// Forwarded is a trigger, or a contended update that a server up to 0.3.0 has sent.
	Forwarded
)

// Client is where transactions come from. It does not change once one has started.
type Client struct {
	bolt.ConnInfo
	Origin Origin
	DN     string // of the directory's entry that has logged in
	Parent []byte // the other server's span, unless Direct
}

// Request is what is known of a transaction before it has begun.
type Request struct {
	Client   *Client
	Login    string // "" for the server itself
	Database string // as far as it is known
	Exists   bool   // there is such a database
	Explicit bool
	ReadOnly bool
	Metadata *graph.Map
	QueryLog QueryLog
	// Constituent marks a part of a transaction on a composite database, which logs and counts the statements.
	Constituent bool

	Account      string // of Login (see auth.Principal.Account); "" if that is the same
	Provider     string // that vouches for Login
	Impersonated string
}

func (r *Request) account() string { return cmp.Or(r.Account, r.Login) }

// Transaction is the record of one transaction: Start, then List if it begins, then End.
type Transaction struct {
	tracker *Tracker
	request Request
	started time.Time
	trace   trace
	waits   *observe.Waited     // nil unless the query log is on
	latency prometheus.Observer // nil: looked up for each statement

	uncommitted       []securitylog.Event // administration commands that wait for the outcome
	commandsCommitted bool
	ended             bool

	// Set by List.
	number     uint64
	databaseID string
	user       string
	account    string // of user
	ctx        context.Context
	terminate  context.CancelCauseFunc

	metadata   atomic.Pointer[graph.Map]
	statement  atomic.Pointer[Statement] // the latest
	routedTo   atomic.Pointer[string]
	committing atomic.Bool
	queued     atomic.Pointer[time.Time] // since when it waits for admission
}

// Start begins the record. The transaction must run in the returned context, which carries its trace.
func (t *Transaction) Start(ctx context.Context, tracker *Tracker, r Request) context.Context {
	t.tracker, t.request, t.started = tracker, r, time.Now()
	t.metadata.Store(r.Metadata)
	if r.QueryLog.Enabled && r.Client.Origin == Direct && !r.Constituent {
		t.waits = &observe.Waited{}
		ctx = t.waits.Summing(ctx)
	}
	return t.startTrace(ctx)
}

// SetDatabase names the database once it is certain. It must precede List.
func (t *Transaction) SetDatabase(d *catalog.Database) {
	t.request.Database, t.request.Exists, t.databaseID = d.Name, true, d.ID
}

// List makes the transaction visible. account is whose privileges it has, or "" for those of its login.
func (t *Transaction) List(ctx context.Context, terminate context.CancelCauseFunc, account string) {
	t.ctx, t.terminate, t.account = ctx, terminate, cmp.Or(account, t.request.account())
	t.user = auth.NameOf(t.account)
	t.number = t.tracker.transactions.Add(1)
	t.tracker.add(t)
}

// End ends the record; err is the transaction's outcome.
func (t *Transaction) End(err error) {
	t.endTrace(err)
	t.auditEnd(err)
	if t.number != 0 {
		t.tracker.remove(t)
	}
}

// Number identifies the transaction in lock tables.
func (t *Transaction) Number() uint64 { return t.number }

// ID is the id that users see.
func (t *Transaction) ID() string { return ID(t.request.Database, t.number) }

// DatabaseID is the id of its database.
func (t *Transaction) DatabaseID() string { return t.databaseID }

// InnerID returns a new id for a transaction of CALL IN TRANSACTIONS.
func (t *Transaction) InnerID() string { return ID(t.request.Database, t.tracker.transactions.Add(1)) }

// User returns who the transaction runs as.
func (t *Transaction) User() string { return t.user }

// Client returns where it comes from.
func (t *Transaction) Client() *Client { return t.request.Client }

// Started returns when the client asked for it.
func (t *Transaction) Started() time.Time { return t.started }

// Metadata returns what the client has attached, or nil.
func (t *Transaction) Metadata() *graph.Map { return t.metadata.Load() }

// SetMetadata replaces the metadata.
func (t *Transaction) SetMetadata(m *graph.Map) { t.metadata.Store(m) }

// MetadataText returns a string of the metadata, or "".
func (t *Transaction) MetadataText(key string) string {
	if m := t.Metadata(); m != nil {
		if v, ok := m.Get(key); ok && v.Kind() == graph.KindString {
			return v.AsString()
		}
	}
	return ""
}

// Statement returns the statement that runs or ran last, or nil.
func (t *Transaction) Statement() *Statement { return t.statement.Load() }

// SetLatency gives the histogram of the database's statements, which saves looking it up.
func (t *Transaction) SetLatency(o prometheus.Observer) { t.latency = o }

// RouteTo notes the name of the server that runs the transaction; "" takes that back.
func (t *Transaction) RouteTo(server string) {
	if server == "" {
		t.routedTo.Store(nil)
		return
	}
	t.routedTo.Store(&server)
	t.trace.root.Text("graticule.routed_to", server)
}

// Queued records a wait for admission, until done is called.
func (t *Transaction) Queued() (done func(error)) {
	since := time.Now()
	t.queued.Store(&since)
	_, wait := t.Wait(observe.ForAdmission)
	return func(err error) {
		t.queued.Store(nil)
		wait.End(err)
		t.tracker.Server.Metrics.Admission.WithLabelValues(t.request.Database).Observe(time.Since(since).Seconds())
	}
}

// Rerun counts a run that a conflict has made necessary.
func (t *Transaction) Rerun() {
	t.tracker.Server.Metrics.Reruns.WithLabelValues(t.request.Database).Inc()
}
