package graphstore

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// lockTable makes writers on one server wait for each other. It lowers
// conflicts; correctness never rests on it. Waiters are served in order.
type lockTable struct {
	mu      sync.Mutex
	locks   map[uint64]*lock
	waiting int // transactions
}

type lock struct {
	owner   *Tx
	kind    uint64 // fpNode, fpRel or fpValue
	id      uint64 // of what is locked, among those of its kind
	waiters []*lockWait
}

// LockKey identifies a lock within one store.
type LockKey uint64

// Lock tells what a writing transaction has made its own until it ends.
type Lock struct {
	Resource    string // NODE, RELATIONSHIP or INDEX_ENTRY, as Neo4j calls them
	ID          uint64 // of the element; of an entry of an index a hash
	Transaction uint64 // see TxConfig
}

// Locks gives the locks that are held on this server now, in no order.
func (s *Store) Locks() []Lock {
	s.locks.mu.Lock()
	defer s.locks.mu.Unlock()
	out := make([]Lock, 0, len(s.locks.locks))
	for _, l := range s.locks.locks {
		out = append(out, l.shown())
	}
	return out
}

func (l *lock) shown() Lock {
	resource := "NODE"
	switch l.kind {
	case fpRel:
		resource = "RELATIONSHIP"
	case fpValue:
		resource = "INDEX_ENTRY"
	}
	return Lock{Resource: resource, ID: l.id, Transaction: l.owner.cfg.Transaction}
}

// Wait tells that a transaction waits for what another one has locked.
type Wait struct {
	Transaction uint64
	Lock        Lock
	Since       time.Time
}

// Waits gives those that wait on this server now, in no order.
func (s *Store) Waits() []Wait {
	s.locks.mu.Lock()
	defer s.locks.mu.Unlock()
	var out []Wait
	for _, l := range s.locks.locks {
		for _, w := range l.waiters {
			out = append(out, Wait{w.tx.cfg.Transaction, l.shown(), w.since})
		}
	}
	return out
}

type lockWait struct {
	tx      *Tx
	granted chan struct{}
	since   time.Time
}

// acquire takes an element or a value for tx, waiting for its owner. ErrDeadlock,
// ErrLockTimeout or the context's cause when it cannot.
func (t *lockTable) acquire(ctx context.Context, tx *Tx, kind, id uint64, timeout time.Duration) error {
	key := mix(kind, id)
	t.mu.Lock()
	l := t.locks[key]
	if l == nil {
		t.locks[key] = &lock{owner: tx, kind: kind, id: id}
		tx.locks = append(doubled(tx.locks), key)
		t.mu.Unlock()
		return nil
	}
	if l.owner == tx || tx.cfg.Overtake {
		t.mu.Unlock()
		return nil
	}
	patience := tx.cfg.Patience
	if LockKey(key) == tx.cfg.Awaited {
		patience = 0
	}
	if tx.cfg.NoWait || patience > 0 && len(l.waiters) > 0 && time.Since(l.waiters[0].since) >= patience {
		t.mu.Unlock()
		tx.refused = LockKey(key)
		return ErrConflict
	}
	for o, n := l.owner, 0; o != nil && n < 10_000; n++ {
		if o == tx {
			t.mu.Unlock()
			return ErrDeadlock
		}
		if o.waiting == 0 || t.locks[o.waiting] == nil {
			break
		}
		o = t.locks[o.waiting].owner
	}
	w := &lockWait{tx: tx, granted: make(chan struct{}), since: time.Now()}
	l.waiters = append(l.waiters, w)
	tx.waiting, tx.waited = key, true
	t.waiting++
	t.mu.Unlock()
	ended := func(error) {}
	if tx.cfg.Waits != nil {
		ended = tx.cfg.Waits()
	}
	err := t.wait(ctx, l, w, timeout, patience)
	if err == ErrConflict {
		tx.refused = LockKey(key)
	}
	ended(err)
	t.mu.Lock()
	defer t.mu.Unlock()
	tx.waiting = 0
	t.waiting--
	if err == nil {
		tx.locks = append(tx.locks, key)
		return nil
	}
	select {
	case <-w.granted: // granted at the same moment: pass it on
		t.releaseLocked(key)
	default:
		for i, x := range l.waiters {
			if x == w {
				l.waiters = append(l.waiters[:i], l.waiters[i+1:]...)
				break
			}
		}
	}
	return err
}

// wait returns nil once w has the lock.
func (t *lockTable) wait(ctx context.Context, l *lock, w *lockWait, timeout, patience time.Duration) error {
	var late, review <-chan time.Time
	if timeout > 0 {
		timer := time.NewTimer(timeout)
		defer timer.Stop()
		late = timer.C
	}
	if patience > 0 {
		ticker := time.NewTicker(patience)
		defer ticker.Stop()
		review = ticker.C
	}
	for {
		select {
		case <-w.granted:
			return nil
		case <-late:
			return ErrLockTimeout
		case <-ctx.Done():
			return LockWaitEnded(ctx)
		case <-review:
			if !t.imminent(l, w) {
				return ErrConflict
			}
		}
	}
}

// imminent reports whether w gets the lock without any client's doing: it has it, or is next behind a commit.
func (t *lockTable) imminent(l *lock, w *lockWait) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return l.owner == w.tx || l.waiters[0] == w && atomic.LoadUint32(&l.owner.sending) == 1
}

// pass makes next the owner of all that tx has locked.
func (t *lockTable) pass(tx, next *Tx) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range tx.locks {
		t.locks[key].owner = next
	}
	next.locks, tx.locks = tx.locks, nil
}

// manyLocks is the size from which an emptied table is replaced: a map never gives its memory back.
const manyLocks = 1 << 16

func (t *lockTable) releaseAll(tx *Tx) {
	if len(tx.locks) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(tx.locks) >= manyLocks && len(tx.locks) == len(t.locks) && t.waiting == 0 {
		t.locks, tx.locks = map[uint64]*lock{}, nil
	}
	for _, key := range tx.locks {
		t.releaseLocked(key)
	}
	tx.locks = nil
}

func (t *lockTable) releaseLocked(key uint64) {
	l := t.locks[key]
	if len(l.waiters) == 0 {
		delete(t.locks, key)
		return
	}
	w := l.waiters[0]
	l.waiters = l.waiters[1:]
	l.owner = w.tx
	close(w.granted)
}
