package txn

import (
	"errors"
	"sync"
	"time"

	"graticule/graphstore"
)

const (
	// lockPatience is how long a queue waits for a lock that only its owner's client can free.
	lockPatience = 20 * time.Millisecond
	// laneChangesMax bounds how often an update changes lanes. It then waits alone, so that it cannot starve.
	laneChangesMax = 2
	// sharedRunMax is how long the first attempt of an update may have run, if others are to wait behind its next one.
	sharedRunMax = 100 * time.Millisecond
)

// With these a queue hands an update back to its client's goroutine, which waits in its stead.
var (
	errBlocked = errors.New("the update must wait for a lock")
	errPrivate = errors.New("the update must run by itself")
	errForward = errors.New("the leader should run the update")
)

// queues are the shared queue of a database and its lanes. A lane is a queue of the updates that need one lock, and may
// wait for that lock only. So a client that keeps a lock delays no update that could do without it. The zero value is
// ready.
type queues struct {
	shared queue

	mu    sync.Mutex
	lanes map[graphstore.LockKey]*lane
}

type lane struct {
	queue
	users int // guarded by queues.mu
}

// run returns when an update whose first attempt met a conflict has committed or failed.
func (qs *queues) run(u *update) error {
	err := errPrivate
	if u.took <= sharedRunMax {
		err = qs.shared.run(u)
	}
	for changes := 0; err == errBlocked && changes < laneChangesMax; changes++ {
		err = qs.runInLane(u)
	}
	if err == errBlocked || err == errPrivate {
		return (&queue{private: true}).run(u)
	}
	return err
}

func (qs *queues) runInLane(u *update) error {
	qs.mu.Lock()
	l := qs.lanes[u.lock]
	if l == nil {
		if qs.lanes == nil {
			qs.lanes = map[graphstore.LockKey]*lane{}
		}
		l = &lane{queue: queue{awaited: u.lock}}
		qs.lanes[u.lock] = l
	}
	l.users++
	qs.mu.Unlock()
	defer func() {
		qs.mu.Lock()
		defer qs.mu.Unlock()
		if l.users--; l.users == 0 {
			delete(qs.lanes, l.awaited)
		}
	}()
	return l.run(u)
}

// eject hands back the jobs that have stopped a batch with errBlocked or errPrivate, and returns the others.
func eject(batch []*job, why error) (rest []*job) {
	lock := batch[0].tx.store.Refused()
	for _, j := range batch {
		if why == errBlocked && j.lock == lock || why == errPrivate && j.private {
			j.finish(why)
		} else {
			rest = append(rest, j)
		}
	}
	return rest
}
