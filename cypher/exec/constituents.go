package exec

import (
	"context"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/fragment"
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/status"
)

// Constituents are the graphs of a composite database. The Host of a statement on one implements it.
type Constituents interface {
	// Names returns those that the user may access.
	Names() []string
	Properties(name string) (*graph.Map, error)
	// Resolve returns the name of a constituent. Aliases of one database resolve to the same name.
	Resolve(lookup fragment.Lookup, key string) (string, error)
	// Locate describes where fragments of a constituent run.
	Locate(name string) string
	// Start begins to run a fragment, and does not wait for it.
	Start(FragmentCall) (FragmentRows, error)
}

// FragmentCall is one statement for a constituent.
type FragmentCall struct {
	Graph     string
	Text      string
	Rows      graph.Value // for fragment.RowsParameter; may be null
	Directory bool        // see fragment.Fragment
	Writes    bool
	Expected  int64 // how many rows will probably be taken; negative: all
}

// FragmentRows is the result of a FragmentCall.
type FragmentRows interface {
	// Next waits for a row, which the caller may keep. It returns nil after the last one.
	Next() ([]graph.Value, error)
	// Close abandons the remaining rows.
	Close()
}

// InnerComposite is an InnerTransaction on a composite database.
type InnerComposite interface {
	// Host implements Constituents.
	Host() Host
}

func constituentsOf(r *eval.Run) Constituents { return executionOf(r).env.Host.(Constituents) }

// GraphFunctions returns the functions that exist on composite databases only.
func GraphFunctions() []*fn.Function {
	of := func(c *fn.Context) Constituents { return constituentsOf(c.Entities.(*eval.Run)) }
	return []*fn.Function{{
		Name: "graph.names", Category: "Graph", Signature: "graph.names() :: LIST<STRING>",
		Description: "Lists the graphs of the composite database.",
		Eval: func(c *fn.Context, _ []graph.Value) (graph.Value, error) {
			return graph.Strings(of(c).Names()), nil
		},
	}, {
		Name: "graph.propertiesByName", Category: "Graph", Signature: "graph.propertiesByName(graphName :: STRING) :: MAP",
		Description: "The properties of a constituent's alias.", Min: 1, Max: 1,
		Eval: func(c *fn.Context, args []graph.Value) (graph.Value, error) {
			if args[0].Kind() != graph.KindString {
				return graph.Null, notText("graph.propertiesByName", args[0])
			}
			properties, err := of(c).Properties(args[0].AsString())
			if err != nil {
				return graph.Null, err
			}
			return graph.MapOf(properties), nil
		},
	}}
}

func notText(function string, v graph.Value) error {
	return status.New(status.TypeError, "22N01", "%s requires text value; found '%s'", function, fn.Inspect(v))
}

// GraphSelector is the compiled argument of USE.
type GraphSelector struct {
	fragment.Reference
	key eval.Expr // nil for a direct reference

	version, width int      // of one that CompileUse has made
	params         []string // likewise
}

func (c *compiler) graphSelector(ref fragment.Reference) *GraphSelector {
	s := &GraphSelector{Reference: ref}
	if ref.Key != nil {
		s.key = c.Expr(ref.Key)
	}
	return s
}

func (s *GraphSelector) resolve(r *eval.Run, f eval.Frame) (string, error) {
	if s.key == nil {
		return constituentsOf(r).Resolve(s.Lookup, s.Name)
	}
	key, err := s.key(r, f)
	switch {
	case err != nil:
		return "", err
	case key.Kind() == graph.KindString:
		return constituentsOf(r).Resolve(s.Lookup, key.AsString())
	case s.Lookup == fragment.ByName:
		return "", notText("graph.byName", key)
	}
	return "", notText("graph.byElementId", key)
}

// CompileUse compiles the USE at the start of a statement.
func CompileUse(stmt *ast.Statement, ref fragment.Reference, lib Library) (s *GraphSelector, err error) {
	defer func() {
		if x := recover(); x != nil {
			f, ok := x.(eval.Failure)
			if !ok {
				panic(x)
			}
			s, err = nil, f.Err
		}
	}()
	c := newCompiler(lib.build(nil, stmt.Source), stmt.Version, lib)
	s = c.graphSelector(ref)
	s.version, s.width = stmt.Version, c.Width+1
	for name := range c.Params {
		s.params = append(s.params, name)
	}
	return s, nil
}

// Resolve returns the constituent that a selector of CompileUse names. env.Host must implement Constituents.
func (s *GraphSelector) Resolve(ctx context.Context, env Environment) (string, error) {
	r := newRun(ctx, &env)
	defer r.GiveBack()
	r.Width, r.Context.Version = s.width, s.version
	for _, name := range s.params {
		if _, ok := r.Params.Get(name); !ok {
			return "", MissingParameters([]string{name}, r.Params.Keys())
		}
	}
	return s.resolve(r, make(eval.Frame, s.width))
}
