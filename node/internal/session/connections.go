package session

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// connectionProcedures list and end the connections of clients.
func (n *Manager) connectionProcedures() []*exec.Procedure {
	s := graph.String
	killed := "(connectionId :: STRING, username :: STRING, message :: STRING)"
	of := func(c *exec.ProcedureContext) *tx { return c.Server.(*tx) }
	return []*exec.Procedure{
		exec.Declare("DBMS", "dbms.listConnections() :: (connectionId :: STRING, connectTime :: STRING, connector :: STRING, username :: STRING, userAgent :: STRING, serverAddress :: STRING, clientAddress :: STRING)", "The connections of clients to this server that the user may see.",
			func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
				var rows [][]graph.Value
				for _, x := range n.connections(of(c), "show_transaction") {
					rows = append(rows, []graph.Value{s(x.info.ID), s(TimeText(x.info.Began)), s("bolt"), s(x.username()), s(x.info.UserAgent), s(x.info.Server), s(x.info.Client)})
				}
				return rows, nil
			}).OnSystem(),
		exec.Declare("DBMS", "dbms.killConnection(id :: STRING) :: "+killed, "Ends a connection of a client.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return n.kill(of(c), a), nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.killConnections(ids :: LIST<STRING>) :: "+killed, "Ends connections of clients.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			return n.kill(of(c), a[0].AsListOrNil()), nil
		}).OnSystem(),
	}
}

// username is who is logged in, "" when nobody is.
func (s *session) username() string {
	if name := s.name.Load(); name != nil {
		return *name
	}
	return ""
}

// connections gives the sessions on connections that a transaction's user may see
// (end): their own, and those of others by privilege.
func (n *Manager) connections(t *tx, action string) []*session {
	var out []*session
	n.sessions.Range(func(k, _ any) bool {
		x := k.(*session)
		if x.info.Kill != nil && (x.username() == t.username() || t.grants.Set == nil || t.grants.Set.Transactions(action, "*", x.username(), false)) {
			out = append(out, x)
		}
		return true
	})
	slices.SortFunc(out, func(a, b *session) int {
		return cmp.Or(a.info.Began.Compare(b.info.Began), strings.Compare(a.info.ID, b.info.ID))
	})
	return out
}

// kill ends connections by their ids.
func (n *Manager) kill(t *tx, ids []graph.Value) [][]graph.Value {
	var rows [][]graph.Value
	there := n.connections(t, "terminate_transaction")
	for _, id := range ids {
		i := slices.IndexFunc(there, func(x *session) bool { return x.info.ID == fn.ToText(id) })
		if i < 0 {
			rows = append(rows, []graph.Value{id, graph.String("n/a"), graph.String("No connection found with this id")})
			continue
		}
		rows = append(rows, []graph.Value{id, graph.String(there[i].username()), graph.String("Connection found")})
		if there[i] != t.s { // its own connection would take the answer with it
			there[i].info.Kill()
		} else {
			time.AfterFunc(killDelay, t.s.info.Kill)
		}
	}
	return rows
}

// killDelay lets the answer of a client that ends its own connection out.
const killDelay = 100 * time.Millisecond

// roleNames gives the roles of the transaction's user.
func (t *tx) roleNames() []string {
	if t.grants.User == nil || t.grants.Set == nil {
		return []string{"PUBLIC", "admin"}
	}
	return t.grants.Roles
}
