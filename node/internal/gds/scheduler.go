package gds

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"graticule/analytics"
)

// queueMax is how many jobs may wait on one server.
const queueMax = 1000

// The states of a job. It holds threads only while it computes, and memory until it ends.
const (
	collecting int32 = iota // rows for a projection
	queued
	computing
	delivering // its result to the client, the graph or the database
)

// Job is one call of a procedure that makes or reads a graph.
type Job struct {
	ID, Procedure string

	caller      Caller
	transaction string
	began       time.Time
	work        analytics.Job
	state       atomic.Int32
	bytes       int64 // guarded by scheduler.mu
}

// Status describes the job in one line.
func (j *Job) Status() string {
	if j.state.Load() == queued {
		return fmt.Sprintf("%s, job %s: queued", j.Procedure, j.ID)
	}
	return fmt.Sprintf("%s, job %s: %.0f%%", j.Procedure, j.ID, 100*j.progress())
}

// Projects tells whether the job makes a graph.
func (j *Job) Projects() bool { return projects(j.Procedure) }

func (j *Job) progress() float64 {
	if j.state.Load() == delivering {
		return 1
	}
	return j.work.Progress()
}

// scheduler admits jobs in order of arrival, as threads and memory allow.
type scheduler struct {
	limits Limits
	room   func(bytes int64) error

	mu         sync.Mutex
	jobs       []*Job
	threads    int
	graphBytes int64
	jobBytes   int64
	changed    chan struct{} // closed and replaced when a waiting job should look again
}

func (s *scheduler) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *scheduler) add(j *Job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.jobs = append(s.jobs, j)
}

func (s *scheduler) remove(j *Job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.jobs = slices.DeleteFunc(s.jobs, func(other *Job) bool { return other == j })
	s.jobBytes, j.bytes = s.jobBytes-j.bytes, 0
	s.wake()
}

func (s *scheduler) list() []*Job {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.jobs)
}

func (s *scheduler) stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := Stats{Bytes: s.graphBytes + s.jobBytes, BytesMax: s.limits.Memory}
	for _, j := range s.jobs {
		if j.state.Load() == queued {
			out.Queued++
		} else {
			out.Running++
		}
	}
	return out
}

func (s *scheduler) fits(bytes int64) bool {
	return s.limits.Memory <= 0 || bytes <= s.limits.Memory-s.graphBytes
}

func (s *scheduler) refusal(j *Job, more int64) error {
	return &failure{"java.lang.IllegalStateException", fmt.Sprintf(
		"The job needs an estimated %s, which exceeds the free analytics memory: of %s (gds.memory.max), graphs take %s "+
			"and other jobs %s. Drop a graph, project less or raise the limit.",
		byteSize(j.bytes+more), byteSize(s.limits.Memory), byteSize(s.graphBytes), byteSize(s.jobBytes-j.bytes))}
}

// deliveryGrace is how long the first job of the queue waits for memory once nothing computes. The jobs that hold it
// then go at the pace of their clients, or belong to the very statement that waits.
const deliveryGrace = 10 * time.Second

// compute waits for the job's threads and bytes, and runs work. What could not fit on an idle server is refused at once.
func (s *scheduler) compute(ctx context.Context, j *Job, bytes int64, work func() error) error {
	if s.stats().Queued >= queueMax {
		return &failure{"java.lang.IllegalStateException", fmt.Sprintf("%d analytics jobs are waiting already.", queueMax)}
	}
	if err := s.admit(ctx, j, bytes); err != nil {
		return err
	}
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.threads -= j.work.Workers
		j.state.Store(delivering)
		s.wake()
	}()
	if s.room != nil {
		if err := s.room(bytes); err != nil {
			return err
		}
	}
	return j.work.Run(ctx, work)
}

func (s *scheduler) admit(ctx context.Context, j *Job, bytes int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.wake()
	j.state.Store(queued)
	var grace <-chan time.Time
	for expired := false; ctx.Err() == nil; {
		at := slices.IndexFunc(s.jobs, func(other *Job) bool { return other.state.Load() == queued })
		switch first := at >= 0 && s.jobs[at] == j; {
		case expired || !s.fits(j.bytes+bytes):
			return s.refusal(j, bytes)
		case first && s.threads+j.work.Workers <= s.limits.Threads && s.fits(s.jobBytes+bytes):
			s.threads, s.jobBytes, j.bytes = s.threads+j.work.Workers, s.jobBytes+bytes, j.bytes+bytes
			j.state.Store(computing)
			return nil
		case first && s.threads == 0 && grace == nil:
			grace = time.After(deliveryGrace)
		}
		changed := s.changed
		s.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		case <-grace:
			expired = true
		}
		s.mu.Lock()
	}
	return context.Cause(ctx)
}

// reserve gives a job more memory, without waiting.
func (s *scheduler) reserve(j *Job, bytes int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.fits(s.jobBytes + bytes) {
		return s.refusal(j, bytes)
	}
	if slices.Contains(s.jobs, j) { // else it was cancelled, and is about to notice
		s.jobBytes, j.bytes = s.jobBytes+bytes, j.bytes+bytes
	}
	return nil
}

// transfer turns the memory of a job into so many bytes of graphs, which may be negative.
func (s *scheduler) transfer(j *Job, bytes int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if more := bytes - j.bytes; more > 0 && !s.fits(s.jobBytes+more) {
		return s.refusal(j, more)
	}
	s.graphBytes, s.jobBytes, j.bytes = s.graphBytes+bytes, s.jobBytes-j.bytes, 0
	s.wake()
	return nil
}

// free takes back the memory of a graph.
func (s *scheduler) free(bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.graphBytes -= bytes
	s.wake()
}

// byteSize writes a size with at most four digits.
func byteSize(n int64) string {
	units := []string{"Bytes", "KiB", "MiB", "GiB", "TiB", "PiB"}
	for ; n >= 10000 && len(units) > 1; units = units[1:] {
		n >>= 10
	}
	return fmt.Sprintf("%d %s", n, units[0])
}
