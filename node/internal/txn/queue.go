package txn

import (
	"context"
	"errors"
	"sync"
	"time"

	"graticule/cypher"
	"graticule/graphstore"
	"graticule/node/internal/contention"
	"graticule/node/internal/observe"
	"graticule/replication"
)

// batchMax is how many statements commit together.
const batchMax = 256

// queue takes the auto-commit updates of one database whose first attempt met a conflict. Those that wait run one
// after the other on one snapshot and commit as a batch, so a hot value is written as often in one round trip as
// clients ask for it, and nobody starves. Its goroutine runs while it is not empty. The zero value is ready.
type queue struct {
	mu      sync.Mutex
	waiting []*job
	busy    bool

	awaited graphstore.LockKey // of a lane
	private bool               // it serves one update, and so may wait for any lock

	commit func(batch []*job) error // nil: commitBatch
}

// job is one update in a queue.
type job struct {
	*update
	private bool // it has asked for inner transactions
	err     error
	done    chan struct{}
	wait    observe.Wait

	// Guarded by queue.mu.
	claimed   bool // the queue's goroutine owns the transaction
	withdrawn bool // the transaction ended while it waited
}

// run returns when the update has committed or failed, or with errBlocked or errPrivate.
func (q *queue) run(u *update) error {
	for {
		if err := q.await(u); err != errForward {
			return err
		}
		if err := u.forward(); !errors.Is(err, ErrNotForwarded) {
			return err
		}
		u.tx.awaitNewer(u.tx.Context, graphstore.ErrConflict)
	}
}

// await gives an update its turn. One that is terminated does not wait for those ahead of it.
func (q *queue) await(u *update) error {
	var late <-chan time.Time
	if timeout := u.tx.LockTimeout; timeout > 0 && q.awaited != 0 {
		timer := time.NewTimer(timeout)
		defer timer.Stop()
		late = timer.C
	}
	u.queue = q
	j := &job{update: u, done: make(chan struct{})}
	_, j.wait = u.tx.Activity.Wait(observe.ForTurn)
	q.mu.Lock()
	q.waiting = append(q.waiting, j)
	if !q.busy {
		q.busy = true
		go q.work()
	}
	q.mu.Unlock()
	cause := graphstore.ErrLockTimeout
	select {
	case <-j.done:
		return j.err
	case <-late:
	case <-u.tx.Context.Done():
		cause = graphstore.LockWaitEnded(u.tx.Context)
	}
	q.mu.Lock()
	withdrawn := !j.claimed
	j.withdrawn = withdrawn
	q.mu.Unlock()
	if withdrawn {
		j.wait.End(nil)
		return cause
	}
	<-j.done
	return j.err
}

func (q *queue) work() {
	for batch := q.next(); batch != nil; batch = q.next() {
		q.process(q.claim(batch))
	}
}

// next removes the jobs that commit together, or returns nil and ends the goroutine's turn.
func (q *queue) next() []*job {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) == 0 {
		q.busy, q.waiting = false, nil
		return nil
	}
	n := 0
	for n < min(len(q.waiting), batchMax) && !q.waiting[n].alone() {
		n++
	}
	n = max(n, 1)
	batch := q.waiting[:n:n]
	q.waiting = q.waiting[n:]
	return batch
}

// alone reports whether a statement cannot share its commit. The caller holds queue.mu.
func (j *job) alone() bool {
	if j.withdrawn { // its client owns the transaction again
		return false
	}
	if j.tx.captures() || j.tx.hasTriggers() { // each has its own events and metadata
		return true
	}
	kind := j.statement.Kind()
	return j.tx.idempotencyKey() != "" || j.tx.contender.Bulk() || kind == cypher.Schema || kind == cypher.Admin
}

// claim takes over the transactions of the jobs that still wait.
func (q *queue) claim(batch []*job) []*job {
	q.mu.Lock()
	defer q.mu.Unlock()
	var claimed []*job
	for _, j := range batch {
		if !j.withdrawn {
			j.claimed = true
			j.wait.End(nil)
			j.wait = observe.Wait{}
			claimed = append(claimed, j)
		}
	}
	return claimed
}

// unclaim lets jobs be withdrawn again.
func (q *queue) unclaim(batch []*job) []*job {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, j := range batch {
		j.claimed = false
	}
	return batch
}

// process runs a batch until each of its jobs is finished.
func (q *queue) process(batch []*job) {
	commit := q.commit
	if commit == nil {
		commit = commitBatch
	}
	for len(batch) > 0 {
		first := batch[0].tx
		err := commit(batch)
		if err == errBlocked || err == errPrivate {
			first.contender.Release()
			batch = eject(batch, err)
			continue
		}
		for _, j := range batch {
			j.attempts++
		}
		s := contention.Situation{
			Work: contention.Batch, Cause: contention.CauseOf(err), Attempts: batch[0].attempts,
			Shared: len(batch) > 1, Bulk: first.contender.Bulk(),
		}
		s.LeaderOnly = s.Bulk && first.db.Replica.FormatLevel() < replication.Level2
		action := contention.Next(s)
		if action != contention.Reserve || s.Shared { // the batch may yet be split or forwarded
			first.contender.Release()
		}
		switch {
		case err == nil, action == contention.Fail, q.awaited != 0 && errors.Is(err, graphstore.ErrLockTimeout):
			for _, j := range batch {
				j.finish(err)
			}
			return
		case action == contention.Split:
			for _, j := range q.unclaim(dropEnded(batch)) {
				q.processAlone(j)
			}
			return
		case action == contention.Forward && !first.db.Replica.LeadsHere() && !first.hasTriggers():
			for _, j := range batch { // the leader may wait for a lock, so each client asks by itself
				j.finish(errForward)
			}
			return
		}
		if batch = dropEnded(batch); len(batch) > 0 {
			ctx, release := untilOneEnds(batch)
			batch[0].tx.awaitNewer(ctx, err)
			release()
		}
	}
}

// processAlone runs one job of a batch that was split, unless it has been withdrawn meanwhile.
func (q *queue) processAlone(j *job) {
	if batch := q.claim([]*job{j}); batch != nil {
		j.attempts = 0
		q.process(batch)
	}
}

// finish hands the transaction back to its client.
func (j *job) finish(err error) {
	if j.err = err; err != nil {
		j.rows.drop()
	}
	close(j.done)
}

// dropEnded finishes the jobs whose transactions were terminated, and returns the others.
func dropEnded(batch []*job) []*job {
	var running []*job
	for _, j := range batch {
		if err := context.Cause(j.tx.Context); err != nil {
			j.finish(err)
		} else {
			running = append(running, j)
		}
	}
	return running
}

// untilOneEnds returns a context that ends with the first of the transactions, so that a wait of the batch lets it go.
func untilOneEnds(batch []*job) (ctx context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(batch[0].tx.Context)
	var stops []func() bool
	for _, j := range batch[1:] {
		own := j.tx.Context
		stops = append(stops, context.AfterFunc(own, func() { cancel(context.Cause(own)) }))
	}
	return ctx, func() {
		for _, stop := range stops {
			stop()
		}
		cancel(nil)
	}
}
