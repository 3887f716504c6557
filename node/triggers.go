package node

import (
	"cmp"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/apoc"
	"graticule/cypher/exec"
	"graticule/node/internal/admin"
	"graticule/node/internal/trigger"
)

// openTriggers gives the sessions their runner of triggers, and returns apoc.trigger.*.
func (n *Node) openTriggers() []*exec.Procedure {
	n.sessions.Triggers = trigger.New(trigger.Config{
		Catalog: func() *catalog.State {
			state, _ := n.local.Catalog.State()
			return state
		},
		Prepare: func(statement string, language int) (*cypher.Prepared, error) {
			return n.sessions.Engine.Prepare(statement, cmp.Or(language, 5))
		},
		Transact: n.sessions.TransactForTrigger,
		Log:      n.local.Log,
		Runs:     n.local.Metrics.TriggerRuns,
		Waiting:  n.local.Metrics.TriggersWaiting,
	})
	return apoc.TriggerProcedures(admin.Triggers{Service: &n.admin, Runner: n.sessions.Triggers, Allowed: n.cfg.Triggers})
}
