package analytics

import (
	"context"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Job runs algorithms. The zero value uses one goroutine. Only Progress may be called while Run is running.
type Job struct {
	// Workers is the most goroutines that compute at once.
	Workers int
	// Reserve is asked for memory whose size cannot be known in advance; an error ends the job. It may be nil.
	Reserve func(bytes int64) error

	ctx         context.Context
	began       time.Time
	done, total atomic.Int64
}

const (
	// nodeGrain is how many nodes a worker takes at once when the work per node is about its degree.
	nodeGrain = 2048
	// heavyGrain is the same for work that visits the neighbours of neighbours.
	heavyGrain = 64
	// timeSlice is how long a worker computes before it lets other goroutines of the process run. The runtime alone
	// would preempt it after 10 to 20 ms, a delay that replication would pay at each hand-over between goroutines.
	timeSlice = 500 * time.Microsecond
)

// abort carries the error that unwinds a job.
type abort struct{ err error }

// Run calls compute and returns its error, or the cause of ctx if that ended the computation.
func (j *Job) Run(ctx context.Context, compute func() error) (err error) {
	j.ctx, j.began, j.Workers = ctx, time.Now(), max(j.Workers, 1)
	defer func() {
		switch r := recover().(type) {
		case nil:
		case abort:
			err = r.err
		default:
			panic(r)
		}
	}()
	j.check()
	return compute()
}

// Progress returns the finished share of the work, from 0 to 1. Algorithms that converge end before it reaches 1.
func (j *Job) Progress() float64 {
	return min(1, float64(j.done.Load())/float64(max(j.total.Load(), 1)))
}

// Expect announces how many steps the work has.
func (j *Job) Expect(steps int) {
	j.done.Store(0)
	j.total.Store(int64(steps))
}

// Advance counts finished steps.
func (j *Job) Advance(steps int) { j.done.Add(int64(steps)) }

func (j *Job) check() {
	if j.ctx.Err() != nil {
		panic(abort{context.Cause(j.ctx)})
	}
}

// tick is called with the counter of a long sequential loop, to stay cancellable and let others run.
func (j *Job) tick(i int) {
	if i&8191 == 8191 {
		j.yield()
	}
}

func (j *Job) yield() {
	j.check()
	runtime.Gosched()
}

func (j *Job) reserve(bytes int) {
	if j.Reserve == nil {
		return
	}
	if err := j.Reserve(int64(bytes)); err != nil {
		panic(abort{err})
	}
}

// each covers 0..n-1 with calls of body for ranges of at most grain. Calls with the same worker never overlap.
// A panic in any worker is raised again in the caller.
func (j *Job) each(n, grain int, body func(worker, lo, hi int)) {
	var next atomic.Int64
	work := func(worker int) {
		for yielded := time.Since(j.began); ; {
			j.check()
			lo := int(next.Add(int64(grain))) - grain
			if lo >= n {
				return
			}
			body(worker, lo, min(lo+grain, n))
			if now := time.Since(j.began); now-yielded > timeSlice {
				yielded = now
				runtime.Gosched()
			}
		}
	}
	workers := min(j.Workers, (n+grain-1)/grain)
	if workers <= 1 {
		work(0)
		return
	}
	var group sync.WaitGroup
	var failure atomic.Pointer[any]
	for worker := range workers {
		group.Go(func() {
			defer func() {
				if r := recover(); r != nil {
					failure.CompareAndSwap(nil, &r)
					next.Store(int64(n))
				}
			}()
			work(worker)
		})
	}
	group.Wait()
	if r := failure.Load(); r != nil {
		panic(*r)
	}
}

// perWorker returns a function that gives each worker its own scratch value, made on first use.
func perWorker[T any](j *Job, create func() T) func(worker int) *T {
	type padded struct {
		value T
		_     [128]byte // keeps the slice headers of two workers out of one cache line
	}
	all := make([]*padded, j.Workers)
	return func(worker int) *T {
		if all[worker] == nil {
			all[worker] = &padded{value: create()}
		}
		return &all[worker].value
	}
}

// atomicFloat is a float64 that workers share.
type atomicFloat struct{ bits atomic.Uint64 }

func (f *atomicFloat) load() float64   { return math.Float64frombits(f.bits.Load()) }
func (f *atomicFloat) store(x float64) { f.bits.Store(math.Float64bits(x)) }

func (f *atomicFloat) add(x float64) {
	for {
		old := f.bits.Load()
		if f.bits.CompareAndSwap(old, math.Float64bits(math.Float64frombits(old)+x)) {
			return
		}
	}
}
