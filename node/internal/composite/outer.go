package composite

import (
	"graticule/bolt"
	"graticule/cypher/fragment"
	"graticule/graph"
	"graticule/node/internal/txn"
	"graticule/status"
)

// outerResult is the result of a statement whose outer scope runs on this server.
type outerResult struct {
	txn.Result
	host *host
}

func (h *host) runOuter() (txn.Result, error) {
	s := h.statement
	h.warnings = &warnings{}
	for _, name := range s.Cut().Names { // a wrong name is an error even if no row reaches it
		if _, err := h.Resolve(fragment.Direct, name); err != nil {
			return nil, status.InVersion(s.Version(), err)
		}
	}
	s.InMemory = !h.directory.allows(s.Cut(), h.server.Region())
	rows, err := h.system.RunWith(s, h)
	if err != nil {
		return nil, err
	}
	r := &outerResult{rows, h}
	if len(r.Columns()) == 0 { // clients may never look at such a result, only at whether it began
		if err := r.complete(); err != nil {
			r.Close()
			return nil, err
		}
	}
	return r, nil
}

// complete carries out the remaining effects of the statement.
func (r *outerResult) complete() error {
	if s := r.host.statement; !s.Updates() && !s.Batches() {
		return nil
	}
	_, err := r.Fetch(-1, func([]graph.Value) error { return nil })
	return err
}

func (r *outerResult) Discard() error {
	if err := r.complete(); err != nil {
		return err
	}
	return r.Result.Discard()
}

func (r *outerResult) Summary() bolt.Summary {
	sum := r.Result.Summary()
	sum.Counters = r.host.counters.total()
	sum.Notifications = r.host.warnings.after(sum.Notifications)
	if r.host.repeated && r.host.scope.Mode == txn.AutoCommit {
		sum.Notifications = append(sum.Notifications, txn.AlreadyCommitted())
	}
	return sum
}
