package eval

import "graticule/graph"

const ExpandLimit = 1024 // relationships fetched at once

// ExpandAll hands the relationships of a node to take, some at a time.
func (r *Run) ExpandAll(at graph.NodeID, dir graph.Direction, types []graph.TypeID, take func(*graph.Adjacency) error) error {
	e := r.Expander()
	defer r.Release(e)
	e.Source[0] = at
	e.Request = graph.ExpandRequest{Sources: e.Source[:], Direction: dir, Types: types, Limit: ExpandLimit}
	for !e.Request.Done() {
		if err := r.Graph.Expand(&e.Request, &e.Out); err != nil {
			return err
		}
		if err := r.Alive(); err != nil {
			return err
		}
		r.Charge(len(e.Out.Rel))
		if err := take(&e.Out); err != nil {
			return err
		}
	}
	return nil
}

// expander is the memory of one expansion; runs keep some for reuse.
type expander struct {
	Source  [1]graph.NodeID
	Request graph.ExpandRequest
	Out     graph.Adjacency
}

func (r *Run) Expander() *expander {
	if n := len(r.free); n > 0 {
		e := r.free[n-1]
		r.free = r.free[:n-1]
		return e
	}
	return &expander{}
}

func (r *Run) Release(e *expander) { r.free = append(r.free, e) }
