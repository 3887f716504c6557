package apoc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/internal/ddl"
	"graticule/graph"
)

const cypherResults = ") :: (file :: STRING, batches :: INTEGER, source :: STRING, format :: STRING, " +
	"nodes :: INTEGER, relationships :: INTEGER, properties :: INTEGER, time :: INTEGER, rows :: INTEGER, " +
	"batchSize :: INTEGER, cypherStatements :: ANY, nodeStatements :: ANY, relationshipStatements :: ANY, " +
	"schemaStatements :: ANY, cleanupStatements :: ANY)"

// A script finds a node that has no unique key by this label and property, and removes them at its end.
const (
	importLabel      = "UNIQUE IMPORT LABEL"
	importKey        = "UNIQUE IMPORT ID"
	importRelKey     = "`UNIQUE IMPORT ID REL`"
	importConstraint = "UNIQUE_IMPORT_NAME"
)

// pendingMax is how many bytes of rows wait for their UNWIND, which keeps statements below the parser's limit.
const pendingMax = 256 << 10

// scriptFormats has what begins a transaction, commits it, and waits for indexes.
var scriptFormats = map[string][3]string{
	"cypher-shell": {":begin\n", ":commit\n", "CALL db.awaitIndexes(300);\n"},
	"neo4j-shell":  {"BEGIN\n", "COMMIT\n", "SCHEMA AWAIT\n"},
	"plain":        {},
}

// script writes the statements that rebuild a selection.
type script struct {
	*export
	literals             literals
	begin, commit, await string
	mode, optimization   string
	unwindSize           int64
	constraints          []graph.Constraint
	numberRels           bool

	inTransaction bool
	pending       map[string][]string // rows, by the statement that takes them
	pendingBytes  int
}

func (x *export) cypher(s *selection) error {
	optimizations := mapOption(x.config, "useOptimizations")
	format, err1 := choiceOption(x.config, "format", "cypher-shell", "neo4j-shell", "plain")
	mode, err2 := choiceOption(x.config, "cypherFormat", "create", "updateAll", "addStructure", "updateStructure")
	optimization, err3 := choiceOption(optimizations, "type", "UNWIND_BATCH", "UNWIND_BATCH_PARAMS", "NONE")
	switch err := cmp.Or(err1, err2, err3); {
	case err != nil:
		return err
	case x.batchSize < 1:
		return illegal("`batchSize` must be at least 1")
	case optimization == "UNWIND_BATCH_PARAMS" && format != "cypher-shell":
		return illegal("UNWIND_BATCH_PARAMS needs the format 'cypher-shell'")
	}
	f := scriptFormats[format]
	w := &script{
		export: x, literals: literals{c: x.w.c}, begin: f[0], commit: f[1], await: f[2], mode: mode,
		optimization: optimization, unwindSize: number(optimizations, "unwindBatchSize", 20),
		constraints: x.c.Graph.Constraints(), pending: map[string][]string{},
		numberRels: mode == "updateAll" && truth(x.config, "multipleRelationshipsWithType", false),
	}
	slices.SortFunc(w.constraints, func(a, b graph.Constraint) int { return cmp.Compare(a.Name, b.Name) })
	return w.write(s)
}

func (w *script) write(s *selection) error {
	keyless, used, survey := int64(0), map[string]bool{}, s.nodes
	if !s.whole {
		survey = s.entities
	}
	err := w.described(survey, func(e *exported) error {
		if label, _ := w.identity(e); e.node && label == importLabel {
			keyless++
		}
		for _, name := range e.names {
			used[name] = true
		}
		return nil
	})
	full := w.mode == "create" || w.mode == "updateAll"
	for _, section := range []struct {
		part   string
		wanted bool
		write  func() error
	}{
		{"schema", full, func() error { return w.schema(keyless > 0, func(name string) bool { return s.whole || used[name] }) }},
		{"nodes", w.mode != "updateStructure", func() error { return w.described(s.nodes, w.node) }},
		{"relationships", true, func() error { return w.described(s.rels, w.relationship) }},
		{"cleanup", full, func() error { return w.cleanup(keyless) }},
	} {
		if truth(w.config, "separateFiles", false) {
			w.part = section.part
		}
		if err == nil && section.wanted {
			err = cmp.Or(section.write(), w.endTransaction())
		}
	}
	w.batches++
	return cmp.Or(err, w.result(true))
}

func (w *script) statement(text string) {
	if !w.inTransaction {
		w.print(w.begin)
	}
	if w.inTransaction = true; w.literals.cypher25 {
		w.print("CYPHER 25 ")
	}
	w.print(text, ";\n")
}

func (w *script) endTransaction() error {
	if w.unwindAll(); w.inTransaction {
		w.print(w.commit)
	}
	w.inTransaction = false
	return w.drain()
}

func (w *script) schema(keyless bool, wanted func(name string) bool) error {
	createAs := func(name, shown, command string) {
		if truth(w.config, "ifNotExists", false) {
			shown += " IF NOT EXISTS"
		}
		w.statement(strings.Replace(command, " "+ddl.Name(name), shown, 1))
	}
	create := func(name, command string) { createAs(name, " "+ddl.Name(name), command) }
	for _, d := range w.c.Graph.Indexes() {
		if d.Constraint == "" && slices.ContainsFunc(d.Labels, wanted) {
			w.literals.cypher25 = d.Type == graph.IndexVector && (len(d.Labels) > 1 || ddl.Filters(d) != nil)
			if d.Type == graph.IndexFulltext || d.Type == graph.IndexVector || truth(w.config, "saveIndexNames", true) {
				create(d.Name, ddl.Index(d)) // queries name these two kinds
			} else {
				createAs(d.Name, "", ddl.Index(d))
			}
		}
	}
	for _, d := range w.constraints {
		w.literals.cypher25 = strings.Contains(d.PropertyType, "VECTOR") || strings.Contains(d.PropertyType, "UUID")
		switch {
		case !wanted(d.Label):
		case d.EnforcedLabel != "":
			w.print("// A label constraint of the graph type is left out: see SHOW CURRENT GRAPH TYPE.\n")
		default:
			create(d.Name, ddl.Constraint(d))
		}
	}
	if w.literals.cypher25 = false; keyless {
		create(importConstraint, ddl.Constraint(graph.Constraint{
			Name: importConstraint, Label: importLabel, Properties: []string{importKey},
		}))
	}
	if !w.inTransaction {
		return nil
	}
	err := w.endTransaction()
	w.print(strings.Replace(w.await, "300", fmt.Sprint(number(w.config, "awaitForIndexes", 300)), 1))
	return err
}

// identity gives the label and the properties by which the script finds a node.
func (w *script) identity(e *exported) (label string, key *graph.Map) {
	for _, d := range w.constraints {
		if d.Type != graph.ConstraintUnique && d.Type != graph.ConstraintNodeKey || !slices.Contains(e.names, d.Label) {
			continue
		}
		key = graph.NewMap(len(d.Properties))
		for _, name := range d.Properties {
			if v := option(e.properties, name); graph.Equal(v, v).IsTrue() { // neither missing nor NaN
				key.Put(name, v)
			}
		}
		if key.Len() == len(d.Properties) {
			return d.Label, key
		}
	}
	return importLabel, params(importKey, graph.Int(int64(e.ref.NodeID())))
}

// field gives the expression for a literal: itself, or a field that it adds to the row of an UNWIND.
func (w *script) field(row *[]string, name, literal string) string {
	if w.optimization == "NONE" {
		return literal
	}
	*row = append(*row, name+":"+literal)
	return "row." + name
}

// pattern gives the pattern that finds a node, with the label and the keys that it uses.
func (w *script) pattern(row *[]string, variable string, e *exported) (text, label string, keys []string) {
	label, key := w.identity(e)
	var items []string
	for i := range key.Len() {
		name, v := key.At(i)
		items = append(items, scriptName(name)+": "+w.field(row, variable+strconv.Itoa(i), w.literals.value(v)))
	}
	return "(" + variable + ":" + scriptName(label) + " {" + strings.Join(items, ", ") + "})", label, key.Keys()
}

func (w *script) node(e *exported) error {
	var row []string
	pattern, label, keys := w.pattern(&row, "n", e)
	text := "MERGE " + pattern
	switch w.mode {
	case "create":
		text = "CREATE " + pattern
	case "addStructure":
		text += " ON CREATE"
	}
	text += " SET n += " + w.field(&row, "properties", w.literals.properties(e.properties, keys))
	for _, name := range e.names {
		if name != label {
			text += ", n:" + scriptName(name)
		}
	}
	return w.add(e, text, row)
}

func (w *script) relationship(e *exported) error {
	start, err1 := w.describe(e.start)
	end, err2 := w.describe(e.end)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	var row []string
	from, _, _ := w.pattern(&row, "a", start)
	to, _, _ := w.pattern(&row, "b", end)
	verb, detail, set := "CREATE", scriptName(e.names[0]), "SET"
	switch w.mode {
	case "updateAll":
		verb = "MERGE"
	case "updateStructure":
		verb, set = "MERGE", "ON CREATE SET"
	}
	if w.numberRels {
		detail += " {" + importRelKey + ": " + w.field(&row, "id", idText(e.ref)) + "}"
	}
	properties := w.field(&row, "properties", w.literals.properties(e.properties, nil))
	return w.add(e, fmt.Sprintf("MATCH %s MATCH %s %s (a)-[r:%s]->(b) %s r += %s", from, to, verb, detail, set, properties), row)
}

// add writes the statement of an entity, or queues its row with others for the same statement.
func (w *script) add(e *exported, text string, fields []string) error {
	if fields == nil {
		w.statement(text)
	} else {
		row := "{" + strings.Join(fields, ", ") + "}"
		w.pending[text] = append(w.pending[text], row)
		if w.pendingBytes += len(row); w.pendingBytes > pendingMax {
			w.unwindAll()
		} else if int64(len(w.pending[text])) >= w.unwindSize {
			w.unwind(text)
		}
	}
	if err := w.count(e.ref); err != nil || w.all%w.batchSize != 0 {
		return cmp.Or(err, w.drain())
	}
	w.batches++
	if err := w.endTransaction(); err != nil || !truth(w.config, "streamStatements", truth(w.config, "stream", false)) {
		return err
	}
	return w.result(false)
}

func (w *script) unwind(text string) {
	rows := "[" + strings.Join(w.pending[text], ", ") + "]"
	delete(w.pending, text)
	// A command of the shell ends with its line, and a key in backticks may hold a line break.
	if w.optimization == "UNWIND_BATCH_PARAMS" && !w.literals.cypher25 && !strings.ContainsAny(rows, "\r\n") {
		w.print(":param rows => ", rows, "\n")
		rows = "$rows"
	}
	w.statement("UNWIND " + rows + " AS row\n" + text)
}

func (w *script) unwindAll() {
	for _, text := range slices.Sorted(maps.Keys(w.pending)) {
		w.unwind(text)
	}
	w.pendingBytes, w.literals.cypher25 = 0, false
}

func (w *script) cleanup(keyless int64) (err error) {
	inBatches := func(count int64, match, remove string) {
		for ; count > 0 && err == nil; count -= w.batchSize {
			w.statement(fmt.Sprintf("MATCH %s WITH n LIMIT %d REMOVE %s", match, w.batchSize, remove))
			err = w.endTransaction()
		}
	}
	if w.numberRels {
		inBatches(w.rels, "()-[n]->() WHERE n."+importRelKey+" IS NOT NULL", "n."+importRelKey)
	}
	if label := "n:" + ddl.Name(importLabel); keyless > 0 {
		inBatches(keyless, "("+label+")", label+", n."+ddl.Name(importKey))
		w.statement("DROP CONSTRAINT " + importConstraint)
	}
	return err
}
