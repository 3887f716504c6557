package session

import (
	"cmp"
	"context"
	"slices"

	"graticule/bolt"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/activity"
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

func (s analyticsSession) Runner() gds.Runner {
	t := s.t
	// It counts as a client of this server, since the other database may be on other servers.
	own := &session{m: t.session.m, principal: t.session.principal, client: activity.Client{ConnInfo: t.session.client.ConnInfo}}
	own.client.RoutingContext = map[string]string{}
	var bookmarks []string
	return func(ctx context.Context, database, text string, params *graph.Map) (column []graph.Value, err error) {
		cfg := bolt.TxConfig{Database: database, Bookmarks: bookmarks, ImpersonatedUser: t.config.ImpersonatedUser}
		res, err := own.Run(ctx, cfg, text, params)
		if err != nil {
			return nil, err
		}
		_, err = res.Fetch(ctx, -1, func(row []graph.Value) error {
			column = append(column, row[0])
			return nil
		})
		if err == nil {
			bookmarks = []string{res.Summary().Bookmark}
		}
		return column, cmp.Or(err, res.Close(ctx))
	}
}
