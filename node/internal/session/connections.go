package session

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
)

// connectionProcedures list and end the connections of clients.
func (m *Manager) connectionProcedures() []*exec.Procedure {
	s := graph.String
	killed := "(connectionId :: STRING, username :: STRING, message :: STRING)"
	return []*exec.Procedure{
		exec.Declare("DBMS", "dbms.listConnections() :: (connectionId :: STRING, connectTime :: STRING, connector :: STRING, username :: STRING, userAgent :: STRING, serverAddress :: STRING, clientAddress :: STRING)", "The connections of clients to this server that the user may see.",
			func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
				var rows [][]graph.Value
				for _, x := range m.connections(callerOf(c), activity.ShowPrivilege) {
					rows = append(rows, []graph.Value{s(x.client.ID), s(activity.TimeText(x.client.Began)), s("bolt"), s(x.username()), s(x.client.UserAgent), s(x.client.Server), s(x.client.Client)})
				}
				return rows, nil
			}).OnSystem(),
		exec.Declare("DBMS", "dbms.killConnection(id :: STRING) :: "+killed, "Ends a connection of a client.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return m.kill(callerOf(c), a), nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.killConnections(ids :: LIST<STRING>) :: "+killed, "Ends connections of clients.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return m.kill(callerOf(c), a[0].AsListOrNil()), nil
		}).OnSystem(),
	}
}

// username is who is logged in, "" when nobody is.
func (s *session) username() string { return auth.NameOf(s.Account()) }

// connections gives the sessions on connections that a transaction's user may see
// (end): their own, and those of others by privilege.
func (m *Manager) connections(t *transaction, action string) []*session {
	var out []*session
	m.sessions.Range(func(k, _ any) bool {
		x := k.(*session)
		if x.client.Kill != nil && (x.Account() == t.Grants().Account() || t.Grants().Set == nil || t.Grants().Set.Transactions(action, "*", x.username(), false)) {
			out = append(out, x)
		}
		return true
	})
	slices.SortFunc(out, func(a, b *session) int {
		return cmp.Or(a.client.Began.Compare(b.client.Began), strings.Compare(a.client.ID, b.client.ID))
	})
	return out
}

// kill ends connections by their ids.
func (m *Manager) kill(t *transaction, ids []graph.Value) [][]graph.Value {
	var rows [][]graph.Value
	there := m.connections(t, activity.TerminatePrivilege)
	for _, id := range ids {
		i := slices.IndexFunc(there, func(x *session) bool { return x.client.ID == fn.ToText(id) })
		if i < 0 {
			rows = append(rows, []graph.Value{id, graph.String("n/a"), graph.String("No connection found with this id")})
			continue
		}
		rows = append(rows, []graph.Value{id, graph.String(there[i].username()), graph.String("Connection found")})
		if there[i] != t.session { // its own connection would take the answer with it
			there[i].client.Kill()
		} else {
			time.AfterFunc(killDelay, t.session.client.Kill)
		}
	}
	return rows
}

// killDelay lets the answer of a client that ends its own connection out.
const killDelay = 100 * time.Millisecond

// roleNames gives the roles of the transaction's user.
func (t *transaction) roleNames() []string {
	if t.Grants().User == nil || t.Grants().Set == nil {
		return []string{"PUBLIC", "admin"}
	}
	return t.Grants().Roles
}
