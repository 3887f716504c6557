package exec

import (
	"errors"
	"runtime"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"

	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/internal/headroom"
	"graticule/status"
)

// MemoryPool bounds what all transactions of a server keep together, and what
// they may make while the process is short of memory.
type MemoryPool struct {
	Limit int64 // bytes that transactions may keep; 0 means no limit
	// Heap is how many bytes all objects of the process may take, garbage left
	// out, before a transaction that asks for more is refused; 0 means no limit.
	Heap int64
	// Parent makes this the pool of one database. What it counts also counts there, and Heap is not used.
	Parent *MemoryPool

	used   atomic.Int64
	credit atomic.Int64 // bytes that may be granted before the heap is measured again
	mu     sync.Mutex
	swept  time.Time // of the last collection asked for here; guarded by mu
	beside int64     // bytes of objects it left; guarded by mu
}

// Used gives the bytes counted now.
func (p *MemoryPool) Used() int64 { return p.used.Load() }

const (
	// memoryChunk is how much an account takes from the pool at once.
	memoryChunk = 256 << 10
	// smallAccount may be kept even when the heap is nearly full, so that short
	// statements go on beside the one that filled it.
	smallAccount = 1 << 20
	// sweepPause is the least time between collections that the pool asks for.
	sweepPause = 200 * time.Millisecond
)

// Take counts n bytes, or fails when there is no room for them.
func (p *MemoryPool) Take(n int64) error {
	if total := p.used.Add(n); p.Limit > 0 && total > p.Limit {
		p.used.Add(-n)
		return p.exceeded(n, total-n)
	}
	take := p.room
	if p.Parent != nil {
		take = p.Parent.Take
	}
	if err := take(n); err != nil {
		p.used.Add(-n)
		return err
	}
	return nil
}

// Give takes back what Take counted.
func (p *MemoryPool) Give(n int64) {
	for ; p != nil; p = p.Parent {
		p.used.Add(-n)
	}
}

func (p *MemoryPool) exceeded(more, used int64) error {
	if p.Parent != nil {
		return shortage(more, p.Limit, used, "db.memory.transaction.total.max")
	}
	return shortage(more, p.Limit, used, "dbms.memory.transaction.total.max")
}

// heapBytes gives the bytes of all objects, garbage not yet collected included.
func heapBytes() int64 {
	s := [1]metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(s[:])
	return int64(s[0].Value.Uint64())
}

// Room tells whether the process can make n bytes more. Before it says no it
// has the garbage collected and the caches shrunk, and waits for passing needs.
func (p *MemoryPool) Room(n int64) error {
	err := p.room(n)
	if err != nil && p.awaitRoom(n) {
		return p.room(n)
	}
	return err
}

// drainTimeout bounds awaitRoom.
const drainTimeout = 2 * time.Second

// awaitRoom waits for a heap that is full although transactions keep little of it. Earlier commits fill it then, on
// their way through the log into the store, and a writer should be slowed down rather than refused.
func (p *MemoryPool) awaitRoom(n int64) bool {
	if p.Limit > 0 && p.used.Load()+n > p.Limit {
		return false
	}
	if p.Parent != nil {
		return p.Parent.awaitRoom(n)
	}
	for began := time.Now(); p.used.Load()+n < p.Heap/4 && time.Since(began) < drainTimeout; {
		if time.Sleep(sweepPause); p.room(n) == nil {
			return true
		}
	}
	return false
}

// Measuring the heap takes a lock of the whole process. While there is heapCredit to spare, one measurement serves
// small requests up to that sum. Each counts as at least requestCost, which bounds its age to 32 requests.
const (
	heapCredit  = 256 << 10
	requestCost = 8 << 10
)

// fitsHeap reports whether n more bytes fit without a collection.
func (p *MemoryPool) fitsHeap(n int64) bool {
	if n <= heapCredit && p.credit.Add(-max(n, requestCost)) >= 0 {
		return true
	}
	spare, credit := p.Heap-heapBytes()-n, int64(0)
	if n <= heapCredit && spare >= heapCredit {
		credit = heapCredit
	}
	p.credit.Store(credit)
	return spare >= 0
}

func (p *MemoryPool) room(n int64) error {
	if p.Limit > 0 && n > p.Limit {
		return p.exceeded(n, p.used.Load())
	}
	if p.Parent != nil {
		return p.Parent.room(n)
	}
	if p.Heap == 0 || p.fitsHeap(n) {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	heap := heapBytes()
	if heap+n <= p.Heap {
		return nil
	}
	if p.beside+n <= p.Heap || time.Since(p.swept) > sweepPause {
		if runtime.GC(); headroom.Reclaim(heapBytes() + n - p.Heap) {
			runtime.GC()
		}
		heap = heapBytes()
		p.swept, p.beside = time.Now(), heap
	}
	if heap+n <= p.Heap {
		return nil
	}
	return shortage(n, p.Heap, heap, "The heap of the server")
}

// Account counts what one transaction keeps: rows of its statements and what it
// has written. It belongs to one goroutine at a time. The zero value has no limit.
type Account struct {
	Pool  *MemoryPool // nil: none
	Limit int64       // bytes; 0: no limit

	used, reserved int64
	shared         *sharedAccount // of the transaction, when this one is of a worker of it
}

// Used gives the bytes counted now.
func (a *Account) Used() int64 { return a.used }

// Take counts n bytes more, and fails when the transaction, or all of them
// together, may not keep so many; then nothing is counted.
func (a *Account) Take(n int64) error {
	if a.shared != nil {
		return a.takeShared(n)
	}
	if a.Limit > 0 && a.used+n > a.Limit {
		return eval.OutOfMemory(n, a.Limit, a.used, "db.memory.transaction.max")
	}
	if a.Pool != nil && a.used+n > a.reserved {
		more := a.used + n - a.reserved + min(memoryChunk, a.used+n) // small ones take little beside
		err := a.Pool.Take(more)
		if err != nil && a.used+n > smallAccount && a.Pool.awaitRoom(more) {
			err = a.Pool.Take(more)
		}
		if err != nil && (a.used+n > smallAccount || a.Pool.full()) {
			return err
		} else if err == nil {
			a.reserved += more
		} else {
			a.Pool.Give(-more)
			a.reserved += more
		}
	}
	a.used += n
	return nil
}

// full tells whether even small accounts find no room: there is no eighth of the
// heap's limit left between it and the memory there is.
func (p *MemoryPool) full() bool {
	if p.Parent != nil {
		return p.Parent.full()
	}
	return p.Heap > 0 && heapBytes() > p.Heap+p.Heap/8
}

// Give takes n bytes back.
func (a *Account) Give(n int64) {
	a.used -= n
	if a.shared != nil {
		return
	}
	if spare := a.reserved - a.used; a.Pool != nil && spare > 4*memoryChunk {
		a.Pool.Give(spare - memoryChunk)
		a.reserved -= spare - memoryChunk
	}
}

// Room tells whether a value of n bytes can be made that is not kept.
func (a *Account) Room(n int64) error {
	if a.shared != nil {
		return a.shared.room(n)
	}
	if a.Limit > 0 && a.used+n > a.Limit {
		return eval.OutOfMemory(n, a.Limit, a.used, "db.memory.transaction.max")
	}
	if a.Pool != nil {
		return a.Pool.Room(n)
	}
	return nil
}

// Close gives everything back.
func (a *Account) Close() {
	if a.shared != nil {
		a.shared.give(a.reserved)
	}
	if a.Pool != nil {
		a.Pool.Give(a.reserved)
	}
	a.used, a.reserved = 0, 0
}

// sharedAccount is the account of a transaction while several workers count in it.
type sharedAccount struct {
	mu sync.Mutex
	of *Account
}

// worker gives the account of one worker, which is closed before the transaction's
// is used again.
func (s *sharedAccount) worker() *Account { return &Account{shared: s} }

// takeShared is Take of a worker's account. What it gets it keeps until Close.
func (a *Account) takeShared(n int64) error {
	if missing := a.used + n - a.reserved; missing > 0 {
		more := missing + min(memoryChunk, a.used+n)
		a.shared.mu.Lock()
		err := a.shared.of.Take(more)
		if err != nil {
			more = missing
			err = a.shared.of.Take(more)
		}
		a.shared.mu.Unlock()
		if err != nil {
			return err
		}
		a.reserved += more
	}
	a.used += n
	return nil
}

func (s *sharedAccount) room(n int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of.Room(n)
}

func (s *sharedAccount) give(n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of.Give(n)
}

// SharedMemoryShort reports whether err is about memory that other transactions may be holding.
func SharedMemoryShort(err error) bool {
	var e eval.MemoryError
	return errors.As(err, &e) && e.Shared
}

func shortage(more, limit, used int64, setting string) error {
	return eval.MemoryError{Told: status.As(eval.OutOfMemory(more, limit, used, setting)), Shared: more <= limit}
}

// Excess gives the error of a statement that a panic has ended because of a list or map
// that is too large or too deep; nil for any other panic.
func Excess(panicked any) error {
	e, ok := panicked.(*graph.ExtentError)
	switch {
	case !ok:
		return nil
	case e.Size == 0:
		return status.New(status.ArgumentError, "50N42", "The statement makes a value in which lists and maps lie more than %d levels deep within each other; make it flatter", graph.DepthMax)
	}
	return eval.OutOfMemory(int64(e.Size), int64(e.Max), 0, "dbms.memory.transaction.total.max")
}

// share is how many bytes one operator may hold before it goes on in files.
func (a *Account) share() int64 {
	least := int64(1) << 62
	if a.Limit > 0 {
		least = a.Limit / 3
	}
	for p := a.Pool; p != nil; p = p.Parent {
		if p.Limit > 0 {
			least = min(least, p.Limit/4)
		}
	}
	return least
}

// SizeOf gives about how many bytes a copy of row takes.
func SizeOf(row []graph.Value) int64 { return eval.FrameSize(row, nil) }
