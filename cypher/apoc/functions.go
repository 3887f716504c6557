package apoc

import (
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// Version is what apoc.version() tells: that of the APOC whose names these are.
const Version = "5.26.0"

// Functions gives the functions of the package.
func Functions() []*fn.Function {
	return slices.Concat(valueFunctions(), textFunctions(), collFunctions(), mapFunctions(), entityFunctions(), pathFunctions(), uuidFunctions(), convertFunctions(), numberFunctions(), decimalFunctions(), dateFunctions(), hashFunctions(),
		nodeFunctions(), lookupFunctions(), aggregates(), compressionFunctions(), xmlFunctions(), virtualFunctions(),
		fingerprintFunctions(), statisticsFunctions(), metaFunctions(), describingFunctions(), phoneticFunctions())
}

// valueFunctions ask for values of any kind.
func valueFunctions() []*fn.Function {
	return []*fn.Function{
		function("apoc.version() :: STRING", "The version of APOC whose functions and procedures these are.", func(*fn.Context, []graph.Value) (graph.Value, error) { return graph.String(Version), nil }),
		ofNulls("apoc.util.validatePredicate(predicate! :: BOOLEAN, message :: STRING, params :: LIST<ANY>) :: BOOLEAN", "True, or an error with the message when the predicate holds.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			if a[0].IsTrue() {
				return graph.Null, violated(textOr(a[1], "null"), a[2])
			}
			return graph.True, nil
		}),
		ofNulls("apoc.meta.cypher.type(value :: ANY) :: STRING", "The name of the value's type.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) { return graph.String(typeName(a[0])), nil }),
		ofNulls("apoc.meta.cypher.isType(value :: ANY, type! :: STRING) :: BOOLEAN", "Whether apoc.meta.cypher.type gives that name.", func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
			return graph.Bool(strings.EqualFold(typeName(a[0]), textOr(a[1], ""))), nil
		}),
		ofNulls("apoc.meta.cypher.types(props :: ANY) :: MAP", "The names of the types of a map's values, or of an entity's properties.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			m, err := propertiesOf(c, a[0])
			if err != nil {
				return graph.Null, err
			}
			out := graph.NewMap(m.Len())
			for i := range m.Len() {
				k, v := m.At(i)
				out.Put(k, graph.String(typeName(v)))
			}
			return graph.MapOf(out), nil
		}),
		ofNulls("apoc.any.properties(object :: ANY, keys = null :: LIST<STRING>) :: MAP", "The properties of a node or relationship or the entries of a map, all or some.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			m, err := propertiesOf(c, a[0])
			if err != nil || m == nil {
				return graph.Null, err
			}
			if a[1].IsNull() {
				return graph.MapOf(m), nil
			}
			out := &graph.Map{}
			for _, k := range texts(a[1]) {
				if v, ok := m.Get(k); ok {
					out.Put(k, v)
				}
			}
			return graph.MapOf(out), nil
		}),
		function("apoc.any.property(object :: ANY, key :: STRING) :: ANY", "One property of a node or relationship, or one entry of a map.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
			m, err := propertiesOf(c, a[0])
			if err != nil {
				return graph.Null, err
			}
			v, _ := m.Get(a[1].AsString())
			return v, nil
		}),
	}
}

// propertiesOf gives the properties of an entity or the entries of a map, nil for anything else.
func propertiesOf(c *fn.Context, v graph.Value) (*graph.Map, error) {
	switch v.Kind() {
	case graph.KindMap, graph.KindNode, graph.KindRel:
		return c.Properties(v)
	}
	return nil, nil
}

// typeName gives the name of a value's type; that of a list tells what all its values are.
func typeName(v graph.Value) string {
	if v.Kind() != graph.KindList {
		return metaType(v)
	}
	l := v.AsList()
	if len(l) == 0 || slices.ContainsFunc(l, func(x graph.Value) bool { return x.Kind() != l[0].Kind() }) {
		return "LIST OF ANY"
	}
	return "LIST OF " + metaType(l[0])
}
