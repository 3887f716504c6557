package gds

import (
	"cmp"
	"math"
	"slices"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// Functions returns the gds.* functions.
func (s *Service) Functions() []*fn.Function {
	project := function(projectFunction+"(graphName :: STRING, sourceNode :: ANY, targetNode = null :: ANY, "+
		"dataConfig = null :: ANY, configuration = null :: ANY) :: MAP", "Makes a named graph of the rows.", nil)
	project.Reach = fn.Whole
	project.Fold = func(c *fn.Context) fn.Folder { return &rowProjection{service: s, context: c} }
	finite := func(want bool) evaluator {
		return func(_ *fn.Context, args []graph.Value) (graph.Value, error) {
			return graph.Bool((args[0].IsNumber() && math.Abs(args[0].Number()) <= math.MaxFloat64) == want), nil
		}
	}
	return append(linkPredictionFunctions(),
		project, s.alphaProject(),
		constant("gds.version() :: STRING", versionDescription, Version),
		constant("gds.isLicensed() :: BOOLEAN", licenceDescription, false),
		constant("gds.util.NaN() :: FLOAT", "Not a number.", math.NaN()),
		constant("gds.util.infinity() :: FLOAT", "Positive infinity.", math.Inf(1)),
		function("gds.util.isFinite(value :: INTEGER | FLOAT) :: BOOLEAN", "Whether a value is a finite number.", finite(true)),
		function("gds.util.isInfinite(value :: INTEGER | FLOAT) :: BOOLEAN", "The opposite of isFinite.", finite(false)),
		reading(function("gds.util.asNode(nodeId :: INTEGER | FLOAT) :: NODE", "The node of an id, or null.", asNode)),
		reading(function("gds.util.asNodes(nodeIds :: LIST<INTEGER | FLOAT>) :: LIST<ANY>", "The nodes of ids.", asNodes)),
		s.catalogFunction("gds.graph.exists(graphName :: STRING) :: BOOLEAN", "Whether a graph exists.", graphExists),
		s.catalogFunction("gds.util.nodeProperty(graphName :: STRING, nodeId :: ANY, propertyKey :: STRING, "+
			"nodeLabel = * :: STRING) :: ANY", "A property of a node in a graph.", nodeProperty),
		comparing("cosine", "The cosine of the angle between two vectors.", false, analytics.Cosine),
		comparing("pearson", "The correlation of two vectors.", false, analytics.Pearson),
		comparing("euclideanDistance", "The distance between two vectors.", false, analytics.Distance),
		comparing("euclidean", "1 / (1 + the distance between two vectors).", false, func(a, b []float64) float64 {
			return 1 / (1 + analytics.Distance(a, b))
		}),
		comparing("jaccard", "The intersection of two lists over their union.", true, func(a, b []float64) float64 {
			if len(a)+len(b) == 0 {
				return 1
			}
			return analytics.SetJaccard.Of(float64(analytics.Shared(a, b)), float64(len(a)), float64(len(b)))
		}),
		comparing("overlap", "The intersection of two lists over the shorter one.", true, func(a, b []float64) float64 {
			return analytics.SetOverlap.Of(float64(analytics.Shared(slices.Compact(a), b)), float64(len(a)), float64(len(b)))
		}),
	)
}

type evaluator func(c *fn.Context, args []graph.Value) (graph.Value, error)

func function(signature, description string, eval evaluator) *fn.Function {
	declared := exec.Declare("", signature, "", nil)
	return &fn.Function{
		Name: declared.Name, Signature: signature, Signature25: signature, Description: description, TakesNull: true,
		Min: len(declared.Inputs) - declared.Optional, Max: len(declared.Inputs),
		Eval: func(c *fn.Context, args []graph.Value) (graph.Value, error) {
			v, err := eval(c, args)
			return v, clientError("function", declared.Name, err)
		},
	}
}

func constant(signature, description string, x any) *fn.Function {
	return function(signature, description, func(*fn.Context, []graph.Value) (graph.Value, error) { return value(x), nil })
}

// reading marks a function that reads more than its arguments.
func reading(f *fn.Function) *fn.Function {
	f.Reach = fn.Whole
	return f
}

func (s *Service) catalogFunction(signature, description string, eval func(*call) (graph.Value, error)) (f *fn.Function) {
	return reading(function(signature, description, func(fc *fn.Context, args []graph.Value) (graph.Value, error) {
		return exec.Within(fc, func(pc *exec.ProcedureContext) (graph.Value, error) {
			c := s.newCall(pc, f.Name, args, f.Max)
			defer c.end(nil)
			return eval(c)
		})
	}))
}

func asNode(c *fn.Context, args []graph.Value) (graph.Value, error) {
	if args[0].IsNull() {
		return graph.Null, nil
	}
	id, err := nodeID("nodeId", args[0])
	if _, exists := c.Entities.Labels(graph.NodeID(id)); err != nil || !exists {
		return graph.Null, err
	}
	return graph.NodeRef(graph.NodeID(id)), nil
}

func asNodes(c *fn.Context, args []graph.Value) (graph.Value, error) {
	var nodes []graph.Value
	for id := range slices.Chunk(items(args[0]), 1) {
		node, err := asNode(c, id)
		if err != nil {
			return graph.Null, err
		}
		if !node.IsNull() {
			nodes = append(nodes, node)
		}
	}
	return graph.List(nodes), nil
}

func nodeProperty(c *call) (graph.Value, error) {
	id, idErr := nodeID("nodeId", c.args[1])
	_, p, err := c.open("")
	if err := cmp.Or(idErr, err); err != nil {
		return graph.Null, err
	}
	name, label := c.text(2), cmp.Or(c.text(3), projection.Any)
	property, known := p.Properties[name]
	if !known || label != projection.Any && !slices.Contains(property.Labels, label) {
		return graph.Null, invalid("Node property `%s` is not projected for label `%s`.", name, label)
	}
	u, found := p.IDs.Find(id)
	if !found {
		return graph.Null, invalid("Node id %d does not exist in the in-memory graph.", id)
	}
	_, labelled := slices.BinarySearch(p.Labels[label], u)
	if property.Column.Missing(u) || label != projection.Any && !labelled {
		return graph.Null, nil
	}
	v := property.Column.Value(u)
	if v.IsNumber() {
		v = graph.Float(v.Number())
	}
	return v, nil
}

// comparing makes a similarity function. Sets are sorted and leave nulls out; in vectors, null counts as 0.
func comparing(name, description string, sets bool, compare func(a, b []float64) float64) *fn.Function {
	signature := "gds.similarity." + name + "(vector1 :: LIST<INTEGER | FLOAT>, vector2 :: LIST<INTEGER | FLOAT>) :: FLOAT"
	return function(signature, description, func(_ *fn.Context, args []graph.Value) (graph.Value, error) {
		var lists [2][]float64
		for i, arg := range args {
			if arg.Kind() != graph.KindList {
				return graph.Null, invalid("Expected a list of numbers but got %s.", projection.TypeName(arg))
			}
			lists[i] = make([]float64, 0, len(arg.AsList()))
			for _, v := range arg.AsList() {
				switch {
				case v.IsNumber():
					lists[i] = append(lists[i], v.Number())
				case !v.IsNull():
					return graph.Null, invalid("Expected a list of numbers but found a %s in it.", projection.TypeName(v))
				case !sets:
					lists[i] = append(lists[i], 0)
				}
			}
			if sets {
				slices.Sort(lists[i])
			}
		}
		if !sets && (len(lists[0]) != len(lists[1]) || len(lists[0]) == 0) {
			return graph.Null, invalid("Vectors must be non-empty and of the same size")
		}
		return graph.Float(compare(lists[0], lists[1])), nil
	})
}
