package node

import "graticule/node/internal/jobs"

// newJobs returns the scheduler behind apoc.periodic.submit, repeat and countdown.
func (n *Node) newJobs() *jobs.Scheduler {
	return jobs.New(jobs.Config{
		Session: n.sessions.BackgroundSession,
		DatabaseName: func(id string) string {
			state, _ := n.local.Catalog.State()
			return state.ByID(id).Name
		},
		Log: n.local.Log,
	})
}
