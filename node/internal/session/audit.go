package session

import (
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/activity"
)

// audited returns a procedure that tells the security log of its arguments, if it is an administrative one. So they are
// logged wherever it runs, and however they were computed.
func audited(p *exec.Procedure) *exec.Procedure {
	if p == nil || !activity.Administrative(p.Name) {
		return p
	}
	logged := *p
	logged.In25 = audited(p.In25)
	if p.Stream != nil {
		logged.Stream = func(c *exec.ProcedureContext, args []graph.Value, emit func([]graph.Value) error) error {
			err := p.Stream(c, args, emit)
			callerOf(c).record.Called(p, args, err)
			return err
		}
		return &logged
	}
	logged.Call = func(c *exec.ProcedureContext, args []graph.Value) ([][]graph.Value, error) {
		rows, err := p.Call(c, args)
		callerOf(c).record.Called(p, args, err)
		return rows, err
	}
	return &logged
}
