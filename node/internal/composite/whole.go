package composite

import (
	"cmp"
	"context"
	"fmt"

	"graticule/bolt"
	"graticule/cypher/exec"
	"graticule/cypher/fragment"
	"graticule/graph"
	"graticule/node/internal/txn"
	"graticule/status"
)

// wholeResult is the result of a statement that runs on one constituent, just as if the client had sent it there.
type wholeResult struct {
	host   *host
	child  *child
	rows   Rows
	row    []graph.Value // reused
	count  int64
	closed bool
}

func (h *host) runWhole() (txn.Result, error) {
	s, whole := h.statement, h.statement.Cut().Whole
	name, err := h.selected(whole.Graph)
	if err != nil {
		return nil, err
	}
	c, writes := h.resolved(name), s.Updates() || s.Batches()
	ch, err := h.child(c, Options{Mode: h.scope.Mode, ReadOnly: h.scope.ReadOnly, Reads: AtCommit}, writes)
	if err != nil {
		return nil, status.InVersion(s.Version(), err)
	}
	ch.manages = ch.manages || h.manages()
	text, params := whole.Body, s.Params
	if cmp.Or(c.database.Language, 5) != s.Version() {
		text = fmt.Sprintf("CYPHER %d %s", s.Version(), text)
	}
	if whole.Directory {
		params = h.parameters(text, true)
	}
	ch.acquire()
	defer ch.release()
	rows, err := ch.run(text, params, 0)
	if err != nil {
		return nil, err
	}
	if h.scope.Mode != txn.AutoCommit {
		h.ledger.add(ch.tx.Snapshot(), false)
	}
	ch.results++
	return &wholeResult{host: h, child: ch, rows: rows}, nil
}

// selected evaluates the USE at the start of the statement.
func (h *host) selected(ref fragment.Reference) (string, error) {
	if ref.Lookup == fragment.Direct {
		name, err := h.Resolve(ref.Lookup, ref.Name)
		return name, status.InVersion(h.statement.Version(), err)
	}
	empty, err := h.emptyGraph()
	if err != nil {
		return "", err
	}
	now := h.scope.Activity.Started().UTC()
	return h.statement.Constituent(h.scope.Context, exec.Environment{
		Graph: empty, Host: h, Params: h.statement.Params, Account: &h.scope.Memory, Statement: now, Transaction: now,
		Zone: h.scope.Client.Environment().Zone,
	})
}

func (r *wholeResult) Columns() []string {
	if s := r.host.statement; s.Cut().Whole.Directory { // an expression without an alias has been rewritten
		return s.Columns()
	}
	return r.rows.Columns()
}

func (r *wholeResult) Rows() int64              { return r.count }
func (r *wholeResult) Context() context.Context { return r.rows.Context() }

func (r *wholeResult) Fetch(limit int64, emit func([]graph.Value) error) (bool, error) {
	r.child.acquire()
	defer r.child.release()
	more, err := r.rows.Fetch(r.child.ctx, limit, func(row []graph.Value) error {
		r.row, r.count = r.child.entities.ExportAll(r.row[:0], row), r.count+1
		return emit(r.row)
	})
	return more, r.child.failed(err)
}

func (r *wholeResult) Discard() error {
	r.child.acquire()
	defer r.child.release()
	return r.child.failed(r.rows.Discard(r.child.ctx))
}

func (r *wholeResult) Close() {
	r.child.acquire()
	defer r.child.release()
	if !r.closed {
		r.closed = true
		r.child.results--
		_ = r.rows.Close(r.child.ctx)
	}
}

func (r *wholeResult) Summary() bolt.Summary {
	sum := r.rows.Summary()
	sum.Database, sum.Bookmark = r.host.directory.name, ""
	sum.Plan, sum.Profile = r.located(sum.Plan), r.located(sum.Profile)
	return sum
}

// located returns a plan with an operator below its root that says where it runs.
func (r *wholeResult) located(root *bolt.PlanNode) *bolt.PlanNode {
	if root == nil {
		return nil
	}
	details := "USE " + r.host.statement.Cut().Whole.Graph.Text + " [" + r.host.Locate(r.child.name) + "]"
	op := &bolt.PlanNode{Operator: "Fragment@neo4j", Arguments: graph.NewMap(3), Children: root.Children, Rows: root.Rows}
	op.Arguments.Put("Details", graph.String(details))
	op.Arguments.Put("Id", graph.Int(operators(root)))
	for _, name := range []string{"EstimatedRows", "Rows"} {
		if v, ok := root.Arguments.Get(name); ok {
			op.Arguments.Put(name, v)
		}
	}
	out := *root
	out.Children = []*bolt.PlanNode{op}
	return &out
}

func operators(p *bolt.PlanNode) int64 {
	n := int64(1)
	for _, child := range p.Children {
		n += operators(child)
	}
	return n
}
