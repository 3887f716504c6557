package txn

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/internal/spill"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
)

// Transaction is one participant in a client's transaction.
type Transaction interface {
	// Run starts a statement that the caller has authorized.
	Run(Statement) (Result, error)
	Commit() error
	// Rollback undoes what is not committed and releases everything, so it also follows Commit. cause is the error
	// that the client was told, if any.
	Rollback(cause error)
	// Bookmark covers what the participant has read and committed.
	Bookmark() string
}

// Result is the rows of one statement.
type Result interface {
	Columns() []string
	// Fetch emits at most limit rows, or all if limit is negative, and reports whether there may be more.
	Fetch(limit int64, emit func([]graph.Value) error) (more bool, err error)
	// Discard completes the statement without its remaining rows.
	Discard() error
	// Rows returns how many rows the statement has produced.
	Rows() int64
	// Summary is valid once the statement is complete. It has no bookmark.
	Summary() bolt.Summary
	// Context ends when the client should no longer be waited for.
	Context() context.Context
	Close()
}

// Buffered is the Result of an auto-commit update, whose last rows must not leave before the commit.
type Buffered interface {
	Result
	// CommitsBefore reports whether the transaction must be committed before a Fetch with this limit.
	CommitsBefore(limit int64) (bool, error)
}

// Statement is a compiled statement with its parameters.
type Statement struct {
	*cypher.Prepared
	Text   string
	Params *graph.Map
	// Linearizable makes a snapshot taken for it hold all acknowledged writes, in either access mode.
	Linearizable bool
	Scheduler    exec.Scheduler // may be nil
	// InMemory keeps its rows out of temporary files.
	InMemory bool
	// Prefetch, unless 0, is the limit of a first Fetch that follows at once. Remote sends it with the statement.
	Prefetch int64
}

// Updates reports whether running the statement may change the graph.
func (s Statement) Updates() bool { return s.Writes() && !s.Explain() }

// Mode says who ends a transaction.
type Mode int

const (
	// AutoCommit is a single statement, which commits with its last row.
	AutoCommit Mode = iota
	// Explicit is ended by the client.
	Explicit
	// Implicit is ended by the client too, but may run CALL IN TRANSACTIONS.
	Implicit
)

// Scope is what the participants in one transaction share.
type Scope struct {
	Context  context.Context // ends when the transaction is terminated, times out or is over
	Client   Client
	Database *catalog.Database
	Grants   *auth.Grants
	Activity *activity.Transaction
	Mode     Mode
	ReadOnly bool
	// Strict makes write-mode reads linearizable on any replica, not only on the leader.
	Strict bool
	// StrictUpdates does so only for transactions with an update, which need it if they change nothing.
	StrictUpdates bool
	// SingleReply refuses a result that does not fit into one message, with ErrLargeReply.
	SingleReply bool

	LockTimeout time.Duration
	Memory      exec.Account
	Disk        *spill.Disk
}

// Client is the session that a transaction belongs to.
type Client interface {
	// Environment returns what statements see of the server and the session.
	Environment() cypher.Env
	// Region is where the client is.
	Region() string
	// Forward has the leader run and commit an update. It fails with ErrNotForwarded if nothing was done.
	Forward(s Statement, emit func([]graph.Value) error) (ForwardReply, error)
}

// execute starts a statement on g; now is its clock.
func (s *Scope) execute(stmt Statement, g exec.Graph, host exec.Host, now time.Time) (*cypher.Cursor, error) {
	env := s.Client.Environment()
	env.Graph, env.Host, env.Params, env.ReadOnly = g, host, stmt.Params, s.ReadOnly
	env.Statement, env.Transaction = now.UTC(), s.Activity.Started().UTC()
	env.Database, env.DatabaseID = s.Database.Name, s.Database.ID
	env.Account, env.Disk, env.Scheduler = &s.Memory, s.Disk, stmt.Scheduler
	if stmt.InMemory {
		env.Disk = nil
	}
	return stmt.Execute(s.Context, env)
}

// unseen takes rows that nobody asked for.
func unseen([]graph.Value) error { return nil }

// MayCall refuses a procedure that the user may not execute, and tells the security log of the attempt.
func (s *Scope) MayCall(p *exec.Procedure) error {
	err := s.Grants.MayCallOn(p, s.Database.Name)
	s.Activity.Calls(p.Name, err)
	return err
}
