package apoc

import (
	"fmt"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// collProcedures are the procedures of apoc.coll.*, which return rows where the functions return a list.
func collProcedures() []*exec.Procedure {
	functions := cuttingFunctions()
	unwound := func(name, argument, description string) *exec.Procedure {
		name = "apoc.coll." + name
		f := functions[slices.IndexFunc(functions, func(f *fn.Function) bool { return f.Name == name })]
		return procedure("DEFAULT", name+"(coll :: LIST<ANY>, "+argument+" :: INTEGER) :: (value :: LIST<ANY>)", description,
			func(c *call) ([][]graph.Value, error) {
				list, err := f.Eval(c.Functions(), []graph.Value{c.arg("coll"), c.arg(argument)})
				return rowEach(list.AsListOrNil(), err)
			})
	}
	return []*exec.Procedure{
		typed(unwound("partition", "batchSize", "Returns the list in parts of at most that size."), "batchSize"),
		typed(unwound("pairWithOffset", "offset", "Returns each value with the one so many places behind it."), "coll", "offset"),
		typed(procedure("DEFAULT", "apoc.coll.split(coll :: LIST<ANY>, value :: ANY) :: (value :: LIST<ANY>)",
			"Returns the parts of a list between the occurrences of a value.", splitList)),
		typed(procedure("DEFAULT", "apoc.coll.zipToRows(list1 :: LIST<ANY>, list2 :: LIST<ANY>) :: (value :: LIST<ANY>)",
			"Returns each value of the first list with that at its place in the second.", zipToRows), "list1", "list2"),
		typed(procedure("DEFAULT", "apoc.coll.elements(coll :: LIST<ANY>, limit = -1 :: INTEGER, offset = 0 :: INTEGER) :: ("+elementColumns()+")",
			"Returns up to ten values of a list as columns, each also in the column of its type.", listElements), "coll", "limit", "offset"),
	}
}

func splitList(c *call) ([][]graph.Value, error) {
	var parts []graph.Value
	for rest := c.arg("coll").AsListOrNil(); len(rest) > 0; {
		at := indexOf(c.Functions(), rest, c.arg("value"))
		if at < 0 {
			at = len(rest)
		}
		if at > 0 {
			parts = append(parts, graph.List(rest[:at]))
		}
		rest = rest[min(at+1, len(rest)):]
	}
	return rowEach(parts, c.Keep(int64(len(parts))*ringBytes))
}

func zipToRows(c *call) ([][]graph.Value, error) {
	first, second := c.arg("list1").AsList(), c.arg("list2").AsList()
	if err := c.Keep(int64(len(first)) * entityBytes); err != nil {
		return nil, err
	}
	pairs := make([]graph.Value, len(first))
	for i, v := range first {
		other := graph.Null
		if i < len(second) {
			other = second[i]
		}
		pairs[i] = listValue(v, other)
	}
	return rowEach(pairs, nil)
}

const elementsMax = 10

// elementTypes are the groups of columns of apoc.coll.elements, in order.
var elementTypes = []struct{ suffix, typ string }{
	{"", "ANY"}, {"s", "STRING"}, {"i", "INTEGER"}, {"f", "FLOAT"}, {"b", "BOOLEAN"}, {"l", "LIST<ANY>"}, {"m", "MAP"},
	{"n", "NODE"}, {"r", "RELATIONSHIP"}, {"p", "PATH"},
}

func elementColumns() string {
	var b strings.Builder
	for _, t := range elementTypes {
		for i := range elementsMax {
			fmt.Fprintf(&b, "_%d%s :: %s, ", i+1, t.suffix, t.typ)
		}
	}
	return b.String() + "elements :: INTEGER"
}

func listElements(c *call) ([][]graph.Value, error) {
	list, offset, limit := c.arg("coll").AsList(), c.arg("offset").AsInt(), c.arg("limit").AsInt()
	if offset < 0 {
		return nil, illegal("offset must not be negative")
	}
	if limit < 0 || limit > elementsMax {
		limit = elementsMax
	}
	list = list[min(offset, int64(len(list))):]
	list = list[:min(limit, int64(len(list)))]
	row := make([]graph.Value, elementsMax*len(elementTypes))
	for group, t := range elementTypes {
		wanted := argumentOf(t.typ)
		for i, v := range list {
			if t.typ == "MAP" && v.Kind() != graph.KindMap { // an entity would be converted
				continue
			}
			if converted, err := wanted.of(c.Functions(), v); err == nil {
				row[group*elementsMax+i] = converted
			}
		}
	}
	return oneRow(append(row, graph.Int(int64(len(list))))...), nil
}
