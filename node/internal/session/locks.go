package session

import (
	"cmp"
	"slices"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/node/internal/activity"
)

// lockProcedures show what the transactions on this server have made their own. Those on
// other servers do not wait for them: there the commit finds conflicts.
func (m *Manager) lockProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		exec.Declare("DBMS", "db.listLocks() :: (mode :: STRING, resourceType :: STRING, resourceId :: INTEGER, transactionId :: STRING)", "The locks that transactions of this database hold on this server.", func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
			def := callerOf(c).scope.Database
			var rows [][]graph.Value
			for _, l := range m.locks(def.ID) {
				rows = append(rows, append(lockRow(l), graph.String(activity.ID(def.Name, l.Transaction))))
			}
			return rows, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.listActiveLocks(queryId :: STRING) :: (mode :: STRING, resourceType :: STRING, resourceId :: INTEGER)", "The locks that the transaction of a query holds on this server.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			var rows [][]graph.Value
			for _, x := range m.Activity.Open() {
				s := x.Statement()
				if s == nil || s.ID() != fn.ToText(a[0]) || !x.Allows(callerOf(c).Grants(), activity.ShowPrivilege) {
					continue
				}
				for _, l := range m.locks(x.DatabaseID()) {
					if l.Transaction == x.Number() {
						rows = append(rows, lockRow(l))
					}
				}
			}
			return rows, nil
		}).OnSystem(),
	}
}

// locks gives the locks in this server's replica of a database, in order.
func (m *Manager) locks(database string) []graphstore.Lock {
	r := m.Replicas.Get(database)
	if r == nil {
		return nil
	}
	held := r.Store.Locks()
	slices.SortFunc(held, func(a, b graphstore.Lock) int {
		return cmp.Or(cmp.Compare(a.Transaction, b.Transaction), cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.ID, b.ID))
	})
	return held
}

func lockRow(l graphstore.Lock) []graph.Value {
	return []graph.Value{graph.String("EXCLUSIVE"), graph.String(l.Resource), graph.Int(int64(l.ID))}
}
