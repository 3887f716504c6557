package txn

import (
	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/proxy"
)

// Remote is a transaction on another server's replica. That server retries after conflicts, and commits an auto-commit
// statement with its last row.
type Remote struct {
	scope    *Scope
	stream   *proxy.Transaction
	last     *remoteResult // the statement of an auto-commit transaction
	bookmark string
}

// NewRemote takes over the stream to an executor. The first Run fails with proxy.ErrNotStarted if the executor declines.
func NewRemote(scope *Scope, executor proxy.Executor, request proxy.Request) *Remote {
	return &Remote{scope: scope, stream: proxy.NewTransaction(scope.Context, executor, request)}
}

// Leader returns the database's leader as the executor knew it, or "".
func (t *Remote) Leader() string { return t.stream.Leader() }

// Snapshot returns the bookmark of what a transaction on a constituent has read, or "".
func (t *Remote) Snapshot() string { return t.stream.Snapshot() }

// Duplicate is Local.Duplicate, for an explicit transaction.
func (t *Remote) Duplicate() bool { return t.stream.Duplicate() }

// Run implements Transaction.
func (t *Remote) Run(s Statement) (Result, error) {
	effect := proxy.Reads
	switch {
	case s.Batches(), s.Alone():
		effect = proxy.CommitsItself
	case s.Updates():
		effect = proxy.Writes
	}
	r, err := t.stream.RunAndFetch(s.Text, s.Params, effect, s.Prefetch)
	if err != nil {
		return nil, err
	}
	result := &remoteResult{Result: r}
	if t.scope.Mode == AutoCommit {
		t.last = result
	}
	return result, nil
}

// Commit implements Transaction.
func (t *Remote) Commit() (err error) {
	if t.last != nil {
		t.bookmark = t.last.Result.Summary().Bookmark
		return nil
	}
	t.bookmark, err = t.stream.Commit()
	return err
}

// Rollback implements Transaction.
func (t *Remote) Rollback(error) { t.stream.Close() }

// Bookmark implements Transaction. It is valid after Commit, and includes the bookmarks of the request.
func (t *Remote) Bookmark() string { return t.bookmark }

type remoteResult struct {
	*proxy.Result
	rows int64
}

func (r *remoteResult) Rows() int64 { return r.rows }

func (r *remoteResult) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	return r.Result.Fetch(limit, func(row []graph.Value) error { r.rows++; return emit(row) })
}

func (r *remoteResult) Summary() bolt.Summary {
	sum := r.Result.Summary()
	sum.Bookmark = ""
	return sum
}
