package session

import (
	"cmp"
	"slices"
	"time"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/graphstore"
)

// lockProcedures show what the transactions on this server have made their own. Those on
// other servers do not wait for them: there the commit finds conflicts.
func (n *Manager) lockProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		exec.Declare("DBMS", "db.listLocks() :: (mode :: STRING, resourceType :: STRING, resourceId :: INTEGER, transactionId :: STRING)", "The locks that transactions of this database hold on this server.", func(c *exec.ProcedureContext, _ []graph.Value) ([][]graph.Value, error) {
			t := c.Server.(*tx)
			var rows [][]graph.Value
			for _, l := range t.locks() {
				rows = append(rows, append(lockRow(l), graph.String(transactionName(t.def.Name, l.Transaction))))
			}
			return rows, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.listActiveLocks(queryId :: STRING) :: (mode :: STRING, resourceType :: STRING, resourceId :: INTEGER)", "The locks that the transaction of a query holds on this server.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			var rows [][]graph.Value
			for _, name := range n.txs.names() {
				x := n.txs.get(name)
				if x == nil || x.queryID() != fn.ToText(a[0]) || !c.Server.(*tx).sees(x, "show_transaction") {
					continue
				}
				number, _ := transactionNumber(name)
				for _, l := range x.locks() {
					if l.Transaction == number {
						rows = append(rows, lockRow(l))
					}
				}
			}
			return rows, nil
		}).OnSystem(),
	}
}

// locks gives the locks in the transaction's database, in order.
func (t *tx) locks() []graphstore.Lock {
	if t.copy == nil {
		return nil
	}
	held := t.copy.Store.Locks()
	slices.SortFunc(held, func(a, b graphstore.Lock) int {
		return cmp.Or(cmp.Compare(a.Transaction, b.Transaction), cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.ID, b.ID))
	})
	return held
}

func lockRow(l graphstore.Lock) []graph.Value {
	return []graph.Value{graph.String("EXCLUSIVE"), graph.String(l.Resource), graph.Int(int64(l.ID))}
}

// locksHeld counts the locks of each transaction on this server, by its number.
func (n *Manager) locksHeld() map[uint64]int64 {
	held := map[uint64]int64{}
	for _, d := range n.Replicas.All() {
		for _, l := range d.Store.Locks() {
			held[l.Transaction]++
		}
	}
	return held
}

// blocked gives what transactions on this server wait for, by their numbers.
func (n *Manager) blocked() map[uint64]graphstore.Wait {
	out := map[uint64]graphstore.Wait{}
	for _, d := range n.Replicas.All() {
		for _, w := range d.Store.Waits() {
			out[w.Transaction] = w
		}
	}
	return out
}

// waitInformation describes a wait as SHOW TRANSACTIONS does.
func waitInformation(w graphstore.Wait) *graph.Map {
	m := graph.NewMap(5)
	m.Put("waitTimeMillis", graph.Int(time.Since(w.Since).Milliseconds()))
	m.Put("transactionId", graph.Int(int64(w.Transaction)))
	m.Put("resourceIds", graph.List([]graph.Value{graph.Int(int64(w.Lock.ID))}))
	m.Put("lockMode", graph.String("EXCLUSIVE"))
	m.Put("resourceType", graph.String(w.Lock.Resource))
	return m
}
