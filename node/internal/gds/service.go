package gds

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// Version is the GDS release whose interface is served.
const Version = "2.13.0"

// Limits bound what analytics takes of a server.
type Limits struct {
	Memory     int64         // bytes of all graphs and jobs; 0 means no limit
	Threads    int           // of all jobs; 0 means all cores, less one if there are more than two
	WriteBatch int           // nodes or relationships in one transaction of a write-back; 0 means 1,000
	WritePause time.Duration // the longest pause of a write-back beside other writers; 0 means 500 ms
}

// Config configures a Service.
type Config struct {
	Limits
	// Room tells whether the process can allocate so many bytes more. It may be nil.
	Room func(bytes int64) error
	// Session returns the transaction behind exec.ProcedureContext.Server.
	Session func(server any) Session
	Cluster Cluster
	// Exists tells whether a database and a user are still there. It may be nil.
	Exists func(Owner) bool
}

// Session is the transaction in which a procedure is called.
type Session interface {
	Caller() Caller
	// Statement returns the id of the transaction and the text of its current statement.
	Statement() (transaction, text string)
	// Track is told of a job before it queues, and may refuse it. end is called once with its outcome.
	Track(job *Job) (end func(error), err error)
	// Commits returns a counter of the commits that the local replica has applied.
	Commits() uint64
	// AwaitReplicas returns when the reachable replicas have applied what the statement has committed.
	AwaitReplicas(ctx context.Context)
	// Runner returns a session of the caller's that is apart from the transaction.
	Runner() Runner
}

// Runner runs and commits a statement, which sees what the earlier ones did, and returns its first column.
type Runner func(ctx context.Context, database, statement string, parameters *graph.Map) ([]graph.Value, error)

// Caller says who calls, on which database. Graphs belong to the ids, so a new user or database of an old name starts
// without any.
type Caller struct {
	Owner
	Database string `json:"database"`
	User     string `json:"user"`
	Admin    bool   `json:"admin,omitempty"` // may use the graphs and see the jobs of all users
}

// Owner is the scope of a graph's name.
type Owner struct {
	DatabaseID string `json:"databaseId"`
	UserID     string `json:"userId"`
}

func (c Caller) sees(o Owner) bool { return c.Admin || c.UserID == o.UserID }

// Service holds the graphs and jobs of one server.
type Service struct {
	cfg       Config
	scheduler *scheduler

	mu        sync.Mutex
	graphs    map[GraphKey]*namedGraph
	pending   map[GraphKey]bool     // being projected here
	locations map[GraphKey]Location // of graphs on other servers, as last announced
}

// New returns a service without graphs.
func New(cfg Config) *Service {
	if cfg.Threads <= 0 {
		if cfg.Threads = runtime.GOMAXPROCS(0); cfg.Threads > 2 {
			cfg.Threads--
		}
	}
	if cfg.WritePause <= 0 {
		cfg.WritePause = 500 * time.Millisecond
	}
	if cfg.WriteBatch <= 0 {
		cfg.WriteBatch = 1000
	}
	return &Service{
		cfg: cfg, scheduler: &scheduler{limits: cfg.Limits, room: cfg.Room, changed: make(chan struct{})},
		graphs: map[GraphKey]*namedGraph{}, pending: map[GraphKey]bool{}, locations: map[GraphKey]Location{},
	}
}

// Procedures returns the gds.* procedures.
func (s *Service) Procedures() []*exec.Procedure {
	all := slices.Concat(projectProcedures(), generateProcedures(), subgraphProcedures(), graphProcedures(),
		propertyProcedures(), labelProcedures(), undirectedProcedures(), systemProcedures(), modelProcedures(), exportProcedures())
	for _, a := range slices.Concat(centralities(), communities(), partitions(), structures(), pathFinders(), walks(),
		similarities(), embeddings(), scalings()) {
		all = append(all, a.procedures()...)
	}
	all = append(all, deprecated(all)...)
	out := make([]*exec.Procedure, len(all))
	for i, p := range all {
		out[i] = s.declare(p)
	}
	return out
}

// Stats is the load of a server.
type Stats struct {
	Graphs, Running, Queued int
	Bytes, BytesMax         int64
}

// Stats returns the load now.
func (s *Service) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.scheduler.stats()
	stats.Graphs = len(s.graphs)
	return stats
}
