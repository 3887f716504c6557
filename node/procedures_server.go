package node

import (
	"errors"
	"fmt"
	"time"

	"graticule/cypher/apoc"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/activity"
	"graticule/status"
)

// serverProcedures are those about this server.
func (n *Node) serverProcedures() []*exec.Procedure {
	s := graph.String
	return append(append(n.settingProcedures(), apoc.LogProcedures(n.local.Log)...),
		exec.Declare("DBMS", "dbms.security.reloadTLS()", "Reads the certificates of Bolt, HTTPS and the cluster port on this server again; changed files are also noticed by themselves.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			if err := errors.Join(n.boltTLS.reload(), n.httpsTLS.reload(), n.renewIdentity()); err != nil {
				return nil, status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke procedure `dbms.security.reloadTLS`: Caused by: %v", err)
			}
			return nil, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.info() :: (id :: STRING, name :: STRING, creationDate :: STRING)", "The cluster's id, and when its first database was made.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			state, _ := n.local.Catalog.State()
			var first int64
			for _, d := range state.Databases {
				if first == 0 || d.Created < first {
					first = d.Created
				}
			}
			return [][]graph.Value{{s(state.Cluster), s("system"), s(activity.TimeText(time.Unix(0, first)))}}, nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.listCapabilities() :: (name :: STRING, description :: STRING, value :: ANY)", "What this server offers.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return nil, nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.queryJmx(query :: STRING) :: (name :: STRING, description :: STRING, attributes :: MAP)", "Management beans of a Java server: here there are none. See /metrics on the HTTP port.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return nil, nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.listPools() :: (pool :: STRING, databaseName :: STRING, heapMemoryUsed :: STRING, heapMemoryUsedBytes :: STRING, nativeMemoryUsed :: STRING, nativeMemoryUsedBytes :: STRING, freeMemory :: STRING, freeMemoryBytes :: STRING, totalPoolMemory :: STRING, totalPoolMemoryBytes :: STRING)",
			"The memory that statements share on this server.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
				used, limit := n.sessions.Memory.Used(), n.sessions.Memory.Limit
				free := max(limit-used, 0)
				bytes := func(b int64) graph.Value { return s(fmt.Sprint(b)) }
				size := func(b int64) graph.Value { return s(fmt.Sprintf("%.2fMiB", float64(b)/(1<<20))) }
				return [][]graph.Value{{s("Transaction"), graph.Null, size(used), bytes(used), size(0), bytes(0), size(free), bytes(free), size(limit), bytes(limit)}}, nil
			}).ForAdmins(),
		exec.Declare("DBMS", "dbms.security.clearAuthCache()", "Forgets the logins that were verified.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			n.auth.ClearCache()
			return nil, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "db.clearQueryCaches() :: (value :: STRING)", "Forgets the plans that are kept.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			if cleared := n.sessions.Engine.Clear(); cleared > 0 {
				return [][]graph.Value{{s(fmt.Sprintf("Query caches successfully cleared of %d queries.", cleared))}}, nil
			}
			return [][]graph.Value{{s("Query cache already empty.")}}, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "db.checkpoint() :: (success :: BOOLEAN, message :: STRING)", "There is nothing to flush: what is committed is durable on a majority, and applied in one batch with its position.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return [][]graph.Value{{graph.True, s("Every commit is durable already.")}}, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.upgradeStatus() :: (status :: STRING, description :: STRING, resolution :: STRING)", "The system database is always of this version.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return [][]graph.Value{{s("CURRENT"), s("The system database is of the version of this server."), s("Nothing required.")}}, nil
		}).ForAdmins(),
	)
}
