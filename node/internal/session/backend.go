package session

import (
	"context"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/room"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/node/internal/contention"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/proxy"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/routing"
	"graticule/status"
	"graticule/telemetry"
)

// boltBackend is what the Bolt door sees of the node.
type boltBackend struct{ n *Manager }

// Connect begins a session.
func (b *boltBackend) Connect(_ context.Context, info bolt.ConnInfo) (bolt.Session, error) {
	s := &session{n: b.n, info: info}
	b.n.sessions.Store(s, struct{}{})
	return s.withRoutingWarnings(loggedSession{s}), nil
}

// Failure maps any error to what the client is told.
func (b *boltBackend) Failure(err error) *status.Error {
	e := failure.Of(err)
	b.n.Metrics.Failures.WithLabelValues(e.Code).Inc()
	return e
}

// session is one client's logged-in session.
type session struct {
	n    *Manager
	info bolt.ConnInfo
	user *catalog.User          // nil before login
	name atomic.Pointer[string] // of the user, for others to read

	lastSpan telemetry.Span // root of its latest transaction, for the query log
	proxied  bool           // it serves the client of another server
	origin   *proxy.Request // what that server asked for

	oneReply bool // its result goes to another server in one message

	latencies   prometheus.Observer
	latenciesOf context.Context // the life of a replica, which an idle session must not keep in memory
}

// Logon checks the credentials.
func (s *session) Logon(_ context.Context, a bolt.Auth) error {
	err := s.logon(a)
	if err != nil {
		s.n.Metrics.Logins.Inc()
	}
	return err
}

func (s *session) logon(a bolt.Auth) error {
	if s.n.Config.NoAuth {
		s.user = &catalog.User{Name: "neo4j"}
		s.name.Store(&s.user.Name)
		return nil
	}
	if a.Scheme != "basic" {
		switch a.Scheme {
		case "":
			return status.New(status.Unauthorized, "42NFF", "Unsupported authentication token, missing key `scheme`")
		case "none":
			return status.New(status.Unauthorized, "42NFF", "Unsupported authentication token, scheme 'none' is only allowed when auth is disabled.")
		}
		return status.New(status.Unauthorized, "42NFF", "Unsupported authentication token, scheme '%s' is not supported.", a.Scheme)
	}
	u, err := s.n.Auth.Authenticate(a.Principal, a.Credentials, s.info.Client)
	if err != nil {
		return err
	}
	s.user = u
	s.name.Store(&u.Name)
	return nil
}

// Logoff ends the login.
func (s *session) Logoff(context.Context) error { s.user = nil; s.name.Store(nil); return nil }

// Telemetry is not kept.
func (s *session) Telemetry(int64) {}

// Close ends the session.
func (s *session) Close() { s.n.sessions.Delete(s) }

// tx is one transaction of a session on one database.
type tx struct {
	s        *session
	n        *Manager
	cfg      bolt.TxConfig
	grants   *auth.Grants // what its user may do
	def      *catalog.Database
	copy     *replica.Replica // nil on system, and when another server should run it
	store    *graphstore.Tx
	write    bool
	version  int // of the language of its last statement
	sort     sort
	began    time.Time
	number   uint64 // its place in the list of open ones, and its name
	ctx      context.Context
	cancel   context.CancelCauseFunc
	timer    *time.Timer // of its timeout; nil without one
	open     *cypher.Cursor
	results  int // that are open, in an explicit transaction
	failed   bool
	ended    bool
	position replication.Position // of its commit
	innerMu  sync.Mutex           // guards position while inner transactions commit
	system   replication.Position // of what it changed in the system database
	draft    *admin.Draft         // of an explicit one: what it will change there
	current  atomic.Pointer[statement]
	others   routing.Bookmarks // given for other databases, to be handed on
	span     rootSpan          // the root of its trace; ctx carries it
	failure  error             // that its client was told first
	commits  atomic.Bool       // its commit is on its way
	memory   exec.Account      // what it keeps
	history  history           // of an explicit one
	read     strictRead
	fresh    bool   // the snapshot had all that was committed before
	led      bool   // this server believed to lead when the snapshot was made
	term     uint64 // in which it did; 0 when it was not ready to

	route    route
	routedTo atomic.Pointer[string] // the name of the other server that runs it, for others to read

	attemptBegan time.Time            // when its snapshot was taken
	contender    contention.Contender // its conflicts and its reservation
	overtakes    bool                 // this attempt began with a reservation, and waits for no lock
	identity     contention.Identity  // of an explicit one, by which its retry is recognised
	innerRetries contention.Retries   // its inner transactions that met a conflict
	innerBegun   atomic.Int64         // how many inner transactions it has begun
	duplicate    bool                 // its idempotency key was committed before
}

// begin starts a transaction: bookmarks first, then the snapshot. It ends with ctx.
// A trace that ctx carries goes on in the transaction, which ends its root span.
func (s *session) begin(ctx context.Context, cfg bolt.TxConfig, root rootSpan) (t *tx, err error) {
	defer func() {
		if err != nil {
			root.End(err)
		}
	}()
	marks, err := s.n.catchUp(ctx, cfg.Bookmarks)
	if err != nil {
		return nil, err
	}
	acting, err := s.actAs(cfg.ImpersonatedUser)
	if err != nil {
		return nil, err
	}
	def, err := s.n.Auth.DatabaseOf(cfg.Database, acting)
	if err != nil {
		return nil, err
	}
	if err := acting.Enter(def); err != nil {
		return nil, err
	}
	root.Text("db.namespace", def.Name)
	root.database = def.Name
	t = &tx{s: s, n: s.n, cfg: cfg, def: def, write: !cfg.Read, began: time.Now(), span: root, grants: acting}
	if def.ID != local.SystemGroup {
		if err := t.locate(); err != nil {
			return nil, err
		}
	}
	if err := t.awaitBookmarks(ctx, marks); err != nil {
		return nil, err
	}
	if err := t.awaitFresh(ctx); err != nil {
		return nil, err
	}
	timeout, cause := s.n.Dynamic().TransactionTimeout, timedOut
	if cfg.HasTimeout {
		timeout, cause = cfg.Timeout, timedOutClient
	}
	t.ctx, t.cancel = context.WithCancelCause(ctx)
	if timeout > 0 {
		t.timer = time.AfterFunc(timeout, func() { t.cancel(cause) })
	}
	t.memory = exec.Account{Pool: &s.n.Memory, Limit: s.n.Dynamic().MemoryTransaction}
	t.number = s.n.txs.add(t)
	return t, nil
}

// The causes of a transaction's end by its timeout: the server's, or the client's.
var (
	timedOut       = status.Ended(status.TransactionTimedOut, "The transaction has not completed within the specified timeout (db.transaction.timeout). You may want to retry with a longer timeout.")
	timedOutClient = status.Ended(status.TransactionTimedOutClient, "The transaction has not completed within the timeout specified at its start by the client. You may want to retry with a longer timeout.")
)

// othersMax is how many positions in other databases a transaction hands on
// without looking whether the databases are still there.
const othersMax = 64

// catchUp reads bookmarks and waits until the system database has reached the
// position they give for it: only then is it known which databases there are.
func (n *Manager) catchUp(ctx context.Context, bookmarks []string) (routing.Bookmarks, error) {
	if len(bookmarks) == 0 {
		return nil, nil
	}
	marks := routing.Bookmarks{}
	for _, text := range bookmarks {
		if err := marks.Parse(text); err != nil {
			return nil, status.New(status.InvalidBookmark, "08N12", "Parsing of supplied bookmarks failed with message: Supplied bookmark is invalid: %s", text).
				Explained("Failed to parse the supplied bookmark. Verify it is correct or check the debug log for more information.")
		}
	}
	if p, ok := marks[local.SystemGroup]; ok {
		return marks, n.await(ctx, "system", p, n.Catalog)
	}
	return marks, nil
}

// await blocks until a copy has reached the position of a bookmark.
func (n *Manager) await(ctx context.Context, database string, p replication.Position, w replica.Waiter) error {
	ctx, cancel := context.WithTimeout(ctx, n.Dynamic().BookmarkTimeout)
	defer cancel()
	switch err := n.Replicas.WaitApplied(ctx, w, p.Index); {
	case errors.Is(err, room.ErrFull): // drivers look for another server
		return status.New(status.DatabaseUnavailable, "08N09", "Database '%s' cannot reach version %d on this server, whose disk is full. Ask another server, or make room.", database, p.Index)
	case err != nil:
		return status.New(status.BookmarkTimeout, "08N13", "Database '%s' not up to the requested version: %d. Latest database version is %d", database, p.Index, w.Applied().Index)
	}
	return nil
}

// awaitBookmarks waits for the position in the transaction's own database, and in
// any case until the copy has the database's first state, for a seed may be on its
// way, and what it had before it was started.
func (t *tx) awaitBookmarks(ctx context.Context, marks routing.Bookmarks) error {
	if t.copy != nil {
		if err := t.copy.AwaitLoaded(ctx); err != nil {
			return err
		}
		if err := t.copy.AwaitResumed(ctx); err != nil {
			return err
		}
		p, ok := marks[t.def.ID]
		if ok && p.Incarnation != t.def.Incarnation {
			return status.New(status.InvalidBookmark, "08N12", "The bookmark is of an earlier incarnation of database '%s'.", t.def.Name)
		}
		if t.copy.Store.Applied().Index < p.Index {
			if err := t.n.await(ctx, t.def.Name, p, t.copy.Store); err != nil {
				return err
			}
		}
	}
	if t.copy != nil || t.def.ID == local.SystemGroup {
		delete(marks, t.def.ID)
	}
	if len(marks) > othersMax { // most are of databases that were dropped
		state, _ := t.n.Catalog.State()
		known := map[string]bool{local.SystemGroup: true}
		for _, d := range state.Databases {
			known[d.ID] = true
		}
		maps.DeleteFunc(marks, func(id string, _ replication.Position) bool { return !known[id] })
	}
	t.others = marks
	return nil
}

func (t *tx) applied() replication.Position {
	if t.copy == nil {
		return t.n.Catalog.Applied()
	}
	return t.copy.Store.Applied()
}

// Database gives the name of the database.
func (t *tx) Database() string { return t.def.Name }

// snapshot opens the store's transaction on first use.
func (t *tx) snapshot(noWait bool) error { return t.snapshotIn(t.ctx, noWait) }

// snapshotIn is snapshot whose waits for locks end with ctx.
func (t *tx) snapshotIn(ctx context.Context, noWait bool) error {
	if t.copy == nil || t.store != nil {
		return nil
	}
	if err := t.awaitReadIndex(ctx, noWait); err != nil {
		return err
	}
	var err error
	if t.write {
		t.attemptBegan = time.Now()
	}
	t.store, err = t.copy.Store.Begin(ctx, t.storeConfig(noWait))
	return err
}

func (t *tx) storeConfig(noWait bool) graphstore.TxConfig {
	ids := graphstore.IDSource(t.copy.IDs)
	if t.history.ids.source != nil {
		ids = &t.history.ids
	}
	cfg := graphstore.TxConfig{Write: t.write, IDs: ids, LockTimeout: t.n.Dynamic().LockTimeout, NoWait: noWait, Transaction: t.number}
	t.overtakes = t.contender.Reserved()
	cfg.Overtake = t.overtakes
	if t.watched() {
		cfg.Waits = func() func(error) { _, w := observe.StartWait(t.ctx, t.n.Traces, observe.ForLock); return w.End }
	}
	return cfg
}

// leaderRead tells whether the transaction reads through the leader and so has
// to see whatever was committed before it: it is in write mode, its snapshot was
// made where the leader was, as far as that server knew, and it wrote nothing (the
// commit of a write is checked anyway).
// Reads of any other copy are as new as their bookmarks ask for.
func (t *tx) leaderRead() bool {
	return t.copy != nil && !t.cfg.Read && t.position.Index == 0 && t.led && !t.copy.Group.Alone()
}

// execute runs one statement in the transaction; now is what it takes for the time.
func (t *tx) execute(p *cypher.Prepared, params *graph.Map, now time.Time) (*cypher.Cursor, error) {
	t.version = p.Version()
	if t.s.user != nil && t.s.user.ChangeRequired && !changesPassword(p) { // as at login, or changed since
		return nil, t.mustChangePassword()
	}
	if t.def.ID == local.SystemGroup {
		if err := p.CheckSystem(); err != nil {
			return nil, err
		}
	}
	if p.Kind() == cypher.Admin && t.cfg.Read {
		return nil, status.InVersion(t.version, status.ReadAccess("system"))
	}
	if t.def.ReadOnly && p.Writes() && !p.Explain() {
		return nil, status.New("Neo.ClientError.General.WriteOnReadOnlyAccessDatabase", "42N18", "Database '%s' is read only: it was altered to SET ACCESS READ ONLY.", t.def.Name)
	}
	if p.Writes() && !p.Explain() && t.n.Config.ReadOnly(t.def.Name) {
		return nil, status.New("Neo.ClientError.General.WriteOnReadOnlyAccessDatabase", "42N18",
			"Database '%s' is read only on this server: see server.databases.default_to_read_only and read_only.", t.def.Name)
	}
	if err := t.mayRun(p); err != nil {
		return nil, err
	}
	t.current.Store(&statement{id: t.n.queries.Add(1), text: p.Source(), params: params, began: now})
	imports := t.n.Config.Imports
	imports.Refused, imports.Denied = t.grants.MayLoad(), t.grants.Set.DeniedNetworks()
	env := cypher.Env{
		Environment: exec.Environment{Params: params, Statement: now.UTC(), Transaction: t.began.UTC(), DatabaseID: t.def.ID, Database: t.def.Name, Server: t, Host: (*host)(t), Imports: imports, Zone: t.n.Config.TimeZone, Account: &t.memory, Disk: &t.n.Disk, Workers: &t.n.workers},
		Commands:    t.n.Admin.Commands(t), ReadOnly: t.cfg.Read, Named: t.named,
	}
	if t.store != nil {
		env.Graph = t.grants.On(t.def).Over(t.store)
	} else {
		env.Graph = t.n.emptyGraph()
	}
	return p.Execute(t.ctx, env)
}

// end closes the transaction; it may be called more than once.
func (t *tx) end() {
	if t.ended {
		return
	}
	t.ended = true
	if t.route.remote != nil {
		t.route.remote.Close()
	}
	t.endContention()
	t.endStrictRead()
	if t.open != nil {
		t.open.Close()
	}
	if t.store != nil {
		t.store.Close()
	}
	if t.timer != nil {
		t.timer.Stop()
	}
	t.memory.Close()
	t.span.End(t.outcome())
	t.cancel(nil)
	t.n.txs.remove(t.number)
}

// bookmark gives the bookmark of what the transaction has seen or written, and
// of what it was told of other databases.
func (t *tx) bookmark() string {
	others := t.others
	if t.system.Index != 0 {
		others = others.With(local.SystemGroup, replication.Position{Term: t.system.Term, Index: t.system.Index})
	}
	if t.copy == nil && t.def.ID != local.SystemGroup { // it has seen only the catalog here
		p := t.applied()
		return others.With(local.SystemGroup, replication.Position{Term: p.Term, Index: p.Index}).String()
	}
	p := t.position
	if p.Index == 0 {
		if t.store != nil {
			p = t.store.Position()
		} else {
			p = t.applied()
		}
	}
	p.Incarnation = t.def.Incarnation
	if t.copy != nil && len(others) == 0 {
		return t.copy.Bookmark(p)
	}
	return others.With(t.def.ID, p).String()
}

// tokenKey names the client's token in the metadata of a transaction.
const tokenKey = "idempotencyKey"

// token is the client's name for this commit, "" when it gave none: a second
// commit of the same name has no effect.
func (t *tx) token() string {
	if t.cfg.Metadata != nil {
		if v, ok := t.cfg.Metadata.Get(tokenKey); ok && v.Kind() == graph.KindString {
			return v.AsString()
		}
	}
	return ""
}

// confirm makes sure that a read through the leader was one.
func (t *tx) confirm() error {
	if t.leaderRead() {
		ctx, w := observe.StartWait(t.ctx, t.n.Traces, observe.ForLeader)
		err := t.confirmLeaderRead(ctx)
		w.End(err)
		return err
	}
	if t.position.Index == 0 && !t.led && !t.fresh && t.takenForLeader() {
		return graphstore.ErrConflict // it runs again on what the leader has now
	}
	return nil
}

// lasting gives a context that belongs to the transaction and does not end with it.
func (t *tx) lasting() context.Context {
	if !t.watched() {
		return context.Background()
	}
	return context.WithoutCancel(t.ctx)
}

// commitStore sends what was written to the leader.
func (t *tx) commitStore() error { return t.commitIn(t.lasting()) }

// commitIn is commitStore as a part of the span that ctx carries.
func (t *tx) commitIn(ctx context.Context) error {
	if t.store == nil || !t.write {
		return nil
	}
	c, err := t.store.Prepare()
	if err != nil {
		return status.InVersion(t.version, err)
	}
	if c == nil { // it has only read, whatever it might have written
		return t.confirm()
	}
	c.Token = t.commitToken()
	t.contender.Claim(c)
	t.commits.Store(true)
	defer t.commits.Store(false)
	_, w := observe.StartWait(ctx, t.n.Traces, observe.ForCommit)
	ctx, span := t.n.Traces.Start(ctx, "tx.commit")
	span.Text(telemetry.KeyDatabase, t.def.Name)
	t.span.commitFrom = time.Since(t.span.began)
	applied, err := t.commitInTurn(ctx, c)
	t.span.commitTo = time.Since(t.span.began)
	span.End(err)
	w.End(nil)
	t.duplicate = applied.Duplicate
	if t.position = applied.Position; err == nil && t.led {
		t.copy.Writers.Count(t.s.region())
	}
	return err
}

// Init prepares what all sessions share.
func (n *Manager) Init() {
	n.void = sync.OnceValues(graphstore.OpenMemory)
	n.workers.Limit = helpers(n.Config.ParallelWorkers)
}

// Backend returns what Bolt and the HTTP query API open sessions with.
func (n *Manager) Backend() bolt.Backend { return &boltBackend{n} }

// Counts returns how many sessions and transactions are open.
func (n *Manager) Counts() (sessions, transactions int) {
	n.sessions.Range(func(any, any) bool { sessions++; return true })
	return sessions, n.txs.count()
}
