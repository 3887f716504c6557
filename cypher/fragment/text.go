package fragment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"graticule/cypher/ast"
)

// The parameters that a fragment gets beside those of its statement.
const (
	// RowsParameter holds what the outer scope passes in; see Shape.
	RowsParameter = "composite rows"
	// NamesParameter stands for graph.names(), which a constituent cannot answer.
	NamesParameter = "composite names"
	// PropertiesParameter maps lower-case names to the results of graph.propertiesByName.
	PropertiesParameter = "composite properties"
)

const (
	rowVariable   = "`composite row`"
	indexVariable = "`composite index`"
	tableVariable = "`composite table`"
)

// editor makes changes to one span of a text.
type editor struct {
	source string
	span   ast.Span
	edits  []edit
}

type edit struct {
	ast.Span
	text string
}

// blank replaces text by spaces, so that the positions in errors and notifications stay those of the original.
func (e *editor) blank(span ast.Span) {
	var b strings.Builder
	for _, r := range span.Text(e.source) {
		if r == '\n' {
			b.WriteByte('\n')
		} else {
			b.WriteString(strings.Repeat(" ", utf16.RuneLen(r)))
		}
	}
	e.edits = append(e.edits, edit{span, b.String()})
}

// graphFunction replaces a call of graph.names or graph.propertiesByName by a parameter, and reports whether it did.
func (e *editor) graphFunction(call *ast.Call) bool {
	switch functionName(call) {
	case "graph.names":
		e.edits = append(e.edits, edit{call.Span, "$" + quote(NamesParameter)})
	case "graph.propertiesbyname":
		e.edits = append(e.edits,
			edit{call.Name.Span, "$" + quote(PropertiesParameter) + "[toLower"}, edit{ast.Span{Start: call.End, End: call.End}, "]"})
	default:
		return false
	}
	return true
}

func (e *editor) String() string {
	slices.SortStableFunc(e.edits, func(a, b edit) int { return cmp.Compare(a.Start, b.Start) })
	var b strings.Builder
	at := e.span.Start
	for _, x := range e.edits {
		if x.Start >= at {
			b.WriteString(e.source[at:x.Start] + x.text)
			at = x.End
		}
	}
	return b.String() + e.source[at:e.span.End]
}

func quote(name string) string {
	// The lexer reads \u0060 as a backtick, so a backslash must itself be written as an escape.
	return "`" + strings.NewReplacer("`", "``", `\`, `\u005C`).Replace(name) + "`"
}

// Shape says what passes between a fragment and the outer scope.
type Shape struct {
	Version int
	// Imports have one value in each invocation.
	Imports []string
	// Fed is set if the fragment follows NEXT, and so begins with a table that has the columns Table.
	Fed   bool
	Table []string
	// Columns are those of its result.
	Columns []string
}

// Single returns the statement for one invocation without imports. If the fragment is fed, RowsParameter is its table,
// as a list of lists.
func (f *Fragment) Single(s Shape) string {
	return fmt.Sprintf("CYPHER %d %s%s", s.Version, s.feed("$"+quote(RowsParameter)), strings.TrimSpace(f.Body))
}

// Batched returns the statement for any number of invocations. RowsParameter has a list for each: its index, the
// imports and, if the fragment is fed, the table. Rows begin with the index and come in the order of the invocations.
func (f *Fragment) Batched(s Shape) string {
	var imports []string
	for _, name := range s.Imports {
		imports = append(imports, quote(name))
	}
	if s.Fed {
		imports = append(imports, tableVariable)
	}
	scope := "(" + strings.Join(imports, ", ") + ") {"
	if f.Importing != nil && len(imports) > 0 { // unlike those of a scope clause, these names can be dropped and reused
		scope = "{ WITH " + strings.Join(imports, ", ")
	}
	text := fmt.Sprintf("CYPHER %d UNWIND $%s AS %s WITH %s CALL %s %s%s }", s.Version, quote(RowsParameter), rowVariable,
		unpack(append([]string{indexVariable}, imports...)), scope, s.feed(tableVariable), strings.TrimSpace(f.Body))
	if len(s.Columns) == 0 {
		return text
	}
	text += " RETURN " + indexVariable
	for _, name := range s.Columns {
		text += ", " + quote(name)
	}
	return text
}

// feed returns the query that makes rows of the list of lists in table.
func (s Shape) feed(table string) string {
	if !s.Fed {
		return ""
	}
	var columns []string
	for _, name := range s.Table {
		columns = append(columns, quote(name))
	}
	if len(s.Table) == 0 { // a table without columns still has rows
		columns = []string{"`composite unit`"}
	}
	return fmt.Sprintf("UNWIND %s AS %s RETURN %s NEXT ", table, rowVariable, unpack(columns))
}

func unpack(variables []string) string {
	items := make([]string, len(variables))
	for i, name := range variables {
		items[i] = fmt.Sprintf("%s[%d] AS %s", rowVariable, i, name)
	}
	return strings.Join(items, ", ")
}
