package session

import (
	"cmp"
	"context"
	"slices"

	"graticule/cypher"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/gds"
	"graticule/node/internal/gdshost"
	"graticule/node/internal/local"
)

// analyticsServer returns the server on which a statement with gds.* calls must run; "" for any other statement.
func (t *tx) analyticsServer(p *cypher.Prepared, params *graph.Map) (string, error) {
	needs := gds.NeedsOf(p.Calls(), params)
	if !needs.Any() || t.def.ID == local.SystemGroup {
		return "", nil
	}
	return t.n.Analytics.Route(t.ctx, t.def, analyticsSession{t}.Caller(), needs)
}

// awaitProjectable makes the snapshot of a projection hold all acknowledged writes, in either access mode. A
// transaction that has a snapshot already keeps it.
func (t *tx) awaitProjectable(p *cypher.Prepared) error {
	if t.copy == nil || t.store != nil || !gds.NeedsOf(p.Calls(), nil).Projects {
		return nil
	}
	return t.copy.Current(t.ctx)
}

// usesGraphs tells whether a statement is bound to this server by its projected graphs.
func usesGraphs(p *cypher.Prepared) bool { return gds.NeedsOf(p.Calls(), nil).Any() }

// ForAnalytics is gds.Config.Session.
func ForAnalytics(server any) gds.Session { return analyticsSession{server.(*tx)} }

type analyticsSession struct{ t *tx }

func (s analyticsSession) Caller() gds.Caller {
	g := s.t.grants
	c := gds.Caller{Database: s.t.def.Name, User: s.t.username(), Admin: g.Set == nil || slices.Contains(g.Roles, "admin")}
	if c.DatabaseID = gdshost.DatabaseID(s.t.def); g.User != nil {
		c.UserID = g.User.ID
	}
	return c
}

func (s analyticsSession) Statement() (transaction, text string) {
	return transactionName(s.t.def.Name, s.t.number), s.t.current.Load().text
}

func (s analyticsSession) Track(job *gds.Job) (func(error), error) {
	t := s.t
	if job.Projects() {
		// The privilege of the procedure also governs the aggregating function of the same name.
		err := cmp.Or(t.grants.MayCall(&exec.Procedure{Name: job.Procedure}), t.n.Analytics.MayProject(t.def))
		if err != nil {
			return nil, err
		}
	}
	statement, end := t.current.Load(), t.n.Analytics.Observe(t.ctx, job)
	outer := statement.job.Swap(job)
	return func(err error) {
		statement.job.CompareAndSwap(job, outer)
		end(err)
	}, nil
}

func (s analyticsSession) AwaitReplicas(ctx context.Context) {
	s.t.innerMu.Lock()
	index := s.t.position.Index
	s.t.innerMu.Unlock()
	if index > 0 {
		s.t.n.Analytics.AwaitReplicas(ctx, s.t.def, index)
	}
}

func (s analyticsSession) Commits() uint64 {
	if r := s.t.n.Replicas.Get(s.t.def.ID); r != nil {
		return r.Store.Commits()
	}
	return 0
}
