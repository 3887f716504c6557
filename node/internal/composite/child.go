package composite

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"graticule/bolt"
	"graticule/catalog"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/txn"
)

// Server begins the transactions on constituents, as the user of the composite's. It is safe for concurrent use.
type Server interface {
	Begin(context.Context, *catalog.Database, Options) (Child, error)
	// Locate describes the server that a transaction on the database would run on.
	Locate(db *catalog.Database, readOnly bool) string
	// Region is that of this server.
	Region() string
	// EmptyStore holds the graph of the outer scope.
	EmptyStore() (*graphstore.Store, error)
}

// Options describe a transaction on a constituent.
type Options struct {
	Mode      txn.Mode
	ReadOnly  bool
	Reads     Reads
	Bookmarks []string
}

// Reads says when a transaction on a constituent makes sure that its snapshot is current, where a transaction on that
// database would. The values are part of the wire format.
type Reads string

const (
	// AtCommit is the way of any transaction.
	AtCommit Reads = "atCommit"
	// AtStart spares a reader its commit, and so a round trip.
	AtStart Reads = "atStart"
	// Never gives only what bookmarks guarantee. If the transaction writes, its reads are validated all the same.
	Never Reads = "never"
)

// Child is a transaction on a constituent, on this server or another.
type Child interface {
	// Run starts a statement. Unless prefetch is 0, the first call of its Fetch must follow at once, with that limit.
	Run(text string, params *graph.Map, prefetch int64) (Rows, error)
	// Snapshot returns the bookmark of what it has read, or "".
	Snapshot() string
	// Commit returns the bookmark. An auto-commit statement has committed with its last row.
	Commit() (string, error)
	// Duplicate reports after Commit whether the idempotency key had been committed before.
	Duplicate() bool
	// Rollback may follow Commit.
	Rollback()
}

// Rows is the result of a statement on a constituent.
type Rows struct {
	bolt.Result
	// Pause is nil if the statement runs on this server. Otherwise emit may call it, to make Fetch return soon.
	Pause func()
}

// child is a Child that several streams and the client share.
type child struct {
	*constituent
	server  Server
	options Options
	ctx     context.Context
	cancel  context.CancelFunc
	results int        // of whole statements, that are open
	manages bool       // it may have changed the catalog, and so must commit even if it is not the writer
	began   *graph.Map // the metadata of the composite's transaction when the child was made

	turn    chan struct{}          // full while someone has it
	waiting atomic.Int32           // for the turn
	holder  atomic.Pointer[stream] // of the turn, if it is a stream

	mu      sync.Mutex
	streams map[*stream]bool // whose goroutines use the child
	pumps   sync.WaitGroup

	// Guarded by turn.
	tx  Child // nil until the first statement
	err error // that has ended tx
}

// acquire takes the turn. A stream that holds it while its own buffer is full gives way.
func (c *child) acquire() {
	select {
	case c.turn <- struct{}{}:
		return
	default:
	}
	c.waiting.Add(1)
	if s := c.holder.Load(); s != nil {
		s.wake()
	}
	c.turn <- struct{}{}
	c.waiting.Add(-1)
}

func (c *child) release() {
	c.holder.Store(nil)
	<-c.turn
}

// run starts a statement. The caller holds the turn.
func (c *child) run(text string, params *graph.Map, prefetch int64) (rows Rows, err error) {
	if c.err != nil {
		return rows, c.err
	}
	if c.tx == nil {
		if c.tx, err = c.server.Begin(c.ctx, c.database, c.options); err != nil {
			return rows, c.failed(err)
		}
	}
	rows, err = c.tx.Run(text, params, prefetch)
	return rows, c.failed(err)
}

// failed notes an error, which may be nil, and returns it as the client is told. The caller holds the turn.
func (c *child) failed(err error) error {
	if err != nil && c.err == nil {
		c.err = c.named(err)
	}
	return c.named(err)
}

// closeStreams abandons the open streams, and reports whether there were any.
func (c *child) closeStreams() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.streams {
		s.Close()
	}
	return len(c.streams) > 0
}

// commit gives the transaction the metadata, if that has been replaced meanwhile, and commits it.
func (c *child) commit(metadata *graph.Map) (string, error) {
	c.closeStreams()
	c.pumps.Wait()
	if c.err != nil || c.tx == nil {
		return "", c.err
	}
	if metadata != c.began && c.options.Mode != txn.AutoCommit {
		if err := c.setMetadata(metadata); err != nil {
			return "", c.named(err)
		}
	}
	bookmark, err := c.tx.Commit()
	return bookmark, c.named(err)
}

func (c *child) setMetadata(metadata *graph.Map) error {
	params := graph.NewMap(1)
	params.Put("metadata", graph.MapOf(metadata))
	rows, err := c.tx.Run("CALL tx.setMetaData($metadata)", params, -1)
	if err != nil {
		return err
	}
	_, err = rows.Fetch(c.ctx, -1, func([]graph.Value) error { return nil })
	return cmp.Or(err, rows.Close(c.ctx))
}

// close ends the transaction without waiting for a constituent that is slow or gone.
func (c *child) close() {
	if c.closeStreams() {
		c.cancel()
	}
	c.pumps.Wait()
	if c.tx != nil {
		c.tx.Rollback()
	}
	c.cancel()
}
