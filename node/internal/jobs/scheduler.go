package jobs

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/bolt"
	"graticule/cypher/apoc"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/status"
)

// Limits of one server.
const (
	jobsMax      = 1000        // that have not ended
	bytesMax     = 64 << 20    // of their names, statements and parameters
	listedFor    = time.Minute // after its end
	endedListMax = 1000
)

// Config is what a Scheduler needs of its server.
type Config struct {
	// Session opens a session of a user who has logged in before.
	Session func(user auth.Principal, info bolt.ConnInfo) bolt.Session
	// DatabaseName returns the name of the database with an id, "" once it is dropped.
	DatabaseName func(id string) string
	Log          *slog.Logger
}

// Caller is the transaction that calls a procedure.
type Caller interface {
	Principal() auth.Principal
	Grants() *auth.Grants
	DisableReplay()
}

// Scheduler is an apoc.Scheduler.
type Scheduler struct {
	cfg     Config
	ctx     context.Context // of all runs
	stop    context.CancelFunc
	workers sync.WaitGroup

	mu     sync.Mutex // guards the fields below, and the end of each job
	listed map[jobKey]*job
	active int // jobs whose goroutine runs, also if they are no longer listed
	bytes  uint64
}

type jobKey struct{ databaseID, name string }

type job struct {
	apoc.Job
	databaseID string
	user       auth.Principal
	actor      string        // the account whose privileges apply; "" without authentication
	cancelled  chan struct{} // closed when it is removed from the list
	ended      time.Time
}

// New returns a Scheduler without jobs.
func New(cfg Config) *Scheduler {
	ctx, stop := context.WithCancel(context.Background())
	return &Scheduler{cfg: cfg, ctx: ctx, stop: stop, listed: map[jobKey]*job{}}
}

// Close terminates all jobs and waits for them.
func (s *Scheduler) Close() {
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.workers.Wait()
}

// Submit starts a job, in place of one with its name.
func (s *Scheduler) Submit(c *exec.ProcedureContext, spec apoc.Job) error {
	caller, parameters := c.Server.(Caller), graph.MapOf(spec.Parameters)
	size := uint64(len(spec.Name)+len(spec.Statement)) + parameters.Size()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.ctx.Err() != nil:
		return status.New(status.DatabaseUnavailable, "08N09", "The server is shutting down and starts no more jobs.")
	case s.active >= jobsMax || s.bytes+size > bytesMax:
		return status.New(status.ProcedureCallFailed, "50N42",
			"A server runs at most %d background jobs, with %d MiB of statements and parameters. Cancel some with apoc.periodic.cancel.",
			jobsMax, bytesMax>>20)
	}
	if _, err := s.remove(c, spec.Name); err != nil {
		return err
	}
	caller.DisableReplay()
	spec.Name, spec.Statement, spec.Parameters = strings.Clone(spec.Name), strings.Clone(spec.Statement), cloned(parameters).AsMap()
	j := &job{Job: spec, databaseID: c.Functions().DatabaseID, user: caller.Principal(), actor: caller.Grants().Account(), cancelled: make(chan struct{})}
	s.listed[jobKey{j.databaseID, j.Name}] = j
	s.active, s.bytes = s.active+1, s.bytes+size
	s.workers.Go(func() {
		s.work(j)
		s.mu.Lock()
		defer s.mu.Unlock()
		j.ended, j.Statement, j.Parameters = time.Now(), "", nil
		s.active, s.bytes = s.active-1, s.bytes-size
		s.forgetEnded()
	})
	return nil
}

// Cancel removes a job. A run that has begun goes on, so a statement may cancel its own job and still commit.
func (s *Scheduler) Cancel(c *exec.ProcedureContext, name string) (*apoc.JobStatus, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j, err := s.remove(c, name)
	if j == nil {
		return nil, err
	}
	c.Server.(Caller).DisableReplay()
	return &apoc.JobStatus{Job: j.Job, Done: true, Cancelled: j.ended.IsZero()}, nil
}

// List returns the jobs of the caller's database that the caller may see.
func (s *Scheduler) List(c *exec.ProcedureContext) (all []apoc.JobStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forgetEnded()
	for _, j := range s.listed {
		if j.databaseID == c.Functions().DatabaseID && s.allowed(c, j, "show_transaction") {
			all = append(all, apoc.JobStatus{Job: j.Job, Done: !j.ended.IsZero()})
		}
	}
	slices.SortFunc(all, func(a, b apoc.JobStatus) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// remove unlists a job of the caller's database; the caller holds mu.
func (s *Scheduler) remove(c *exec.ProcedureContext, name string) (*job, error) {
	key := jobKey{c.Functions().DatabaseID, name}
	j := s.listed[key]
	if j == nil {
		return nil, nil
	}
	if !s.allowed(c, j, "terminate_transaction") {
		return nil, auth.Forbidden("The job '%s' is another user's. Ending it needs TERMINATE TRANSACTION, which is not allowed for %s.",
			name, c.Server.(Caller).Grants().Whoami())
	}
	delete(s.listed, key)
	close(j.cancelled)
	return j, nil
}

// allowed tells whether the job is the caller's own, or the caller has a privilege on the transactions of its user.
func (s *Scheduler) allowed(c *exec.ProcedureContext, j *job, action string) bool {
	g := c.Server.(Caller).Grants()
	return g.Set == nil || g.Account() == j.actor ||
		g.Set.Transactions(action, s.cfg.DatabaseName(j.databaseID), auth.NameOf(j.actor), j.databaseID == g.Home)
}

// forgetEnded unlists the jobs that ended long ago, or all ended ones when there are too many; the caller holds mu.
func (s *Scheduler) forgetEnded() {
	crowded := len(s.listed) > jobsMax+endedListMax
	maps.DeleteFunc(s.listed, func(_ jobKey, j *job) bool {
		return !j.ended.IsZero() && (crowded || time.Since(j.ended) > listedFor)
	})
}

// cloned returns a value that shares no memory with the message or the page that v was read from.
func cloned(v graph.Value) graph.Value {
	switch v.Kind() {
	case graph.KindString:
		return graph.String(strings.Clone(v.AsString()))
	case graph.KindBytes:
		return graph.Bytes(slices.Clone(v.AsBytes()))
	case graph.KindList:
		list := make([]graph.Value, len(v.AsList()))
		for i, element := range v.AsList() {
			list[i] = cloned(element)
		}
		return graph.List(list)
	case graph.KindMap:
		m := graph.NewMap(v.AsMap().Len())
		for i := range v.AsMap().Len() {
			key, entry := v.AsMap().At(i)
			m.Put(strings.Clone(key), cloned(entry))
		}
		return graph.MapOf(m)
	}
	return v
}
