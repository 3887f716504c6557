package apoc

import (
	"time"

	"graticule/cypher/exec"
	"graticule/status"
)

// conflictTimeout bounds the retries of one batch, counted from its first conflict.
const conflictTimeout = 30 * time.Second

// transact commits work in a transaction of its own, and runs it again while it conflicts with other commits. On Neo4j
// such a batch waits for locks, so callers do not expect to see it fail. atCommit tells where err came from.
func (c *call) transact(work func(exec.InnerTransaction) error) (atCommit bool, err error) {
	var deadline time.Time
	for {
		tx, err := c.Begin()
		if err != nil {
			return false, err
		}
		if err := work(tx); err != nil {
			tx.Rollback()
			_ = tx.Failure(err) // the host must learn of it, because the caller may only count it
			return false, err
		}
		err = tx.Commit(c.Context)
		if deadline.IsZero() {
			deadline = time.Now().Add(conflictTimeout)
		}
		if e := status.As(err); e == nil || e.Code != status.Outdated || c.Context.Err() != nil || time.Now().After(deadline) {
			return true, err
		}
	}
}
