package session

import (
	"cmp"
	"context"
	"slices"

	"graticule/cypher/exec"
	"graticule/node/internal/gds"
	"graticule/node/internal/gdshost"
)

// ForAnalytics is gds.Config.Session.
func ForAnalytics(server any) gds.Session { return analyticsSession{server.(*transaction)} }

type analyticsSession struct{ t *transaction }

func (s analyticsSession) Caller() gds.Caller {
	g, def := s.t.scope.Grants, s.t.scope.Database
	c := gds.Caller{Database: def.Name, User: s.t.record.User(), Admin: g.Set == nil || slices.Contains(g.Roles, "admin")}
	if c.DatabaseID = gdshost.DatabaseID(def); g.User != nil {
		c.UserID = g.User.ID
	}
	return c
}

func (s analyticsSession) Statement() (transaction, text string) {
	return s.t.record.ID(), s.t.record.Statement().Text()
}

func (s analyticsSession) Track(job *gds.Job) (func(error), error) {
	scope, host := &s.t.scope, s.t.session.m.Analytics
	if job.Projects() {
		// The privilege of the procedure also governs the aggregating function of the same name.
		err := cmp.Or(scope.Grants.MayCall(&exec.Procedure{Name: job.Procedure}), host.MayProject(scope.Database))
		if err != nil {
			return nil, err
		}
	}
	end, hide := host.Observe(scope.Context, job), s.t.record.Statement().ShowProgress(job.Status)
	return func(err error) {
		hide()
		end(err)
	}, nil
}

func (s analyticsSession) AwaitReplicas(ctx context.Context) {
	if s.t.local == nil {
		return
	}
	if index := s.t.local.Position().Index; index > 0 {
		s.t.session.m.Analytics.AwaitReplicas(ctx, s.t.scope.Database, index)
	}
}

func (s analyticsSession) Commits() uint64 {
	if r := s.t.session.m.Replicas.Get(s.t.scope.Database.ID); r != nil {
		return r.Store.Commits()
	}
	return 0
}
