package cypher_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"graticule/cypher/cyphertest"
	"graticule/cypher/fn"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/status"
)

// folderDatabase is a database that imports from and exports to a folder.
type folderDatabase struct {
	*cyphertest.Database
	t *testing.T
}

func databaseIn(t *testing.T, dir string) folderDatabase {
	t.Helper()
	d, err := cyphertest.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Close() })
	d.ImportDir, d.Export = dir, true
	return folderDatabase{d, t}
}

// script runs statements and gives the rows of the last.
func (d folderDatabase) script(text string) (rows [][]graph.Value) {
	d.t.Helper()
	for _, statement := range parser.Split(text) {
		r, err := d.Run(d.t.Context(), statement, nil)
		if err != nil {
			d.t.Fatalf("%.300s: %v", statement, err)
		}
		rows = r.Rows
	}
	return rows
}

func (d folderDatabase) text(query string) string {
	d.t.Helper()
	return fn.ToText(graph.List(slices.Concat(d.script(query)...)))
}

func (d folderDatabase) write(name, text string) {
	d.t.Helper()
	if err := os.WriteFile(filepath.Join(d.ImportDir, name), []byte(text), 0o600); err != nil {
		d.t.Fatal(err)
	}
}

// content describes the graph with its types and without its ids.
func (d folderDatabase) content() string {
	d.t.Helper()
	return d.text(`MATCH (a) OPTIONAL MATCH (a)-[r]->(b) RETURN apoc.coll.sort(labels(a)) AS l, type(r) AS t,
		[e IN [a, r, b] | COLLECT { UNWIND keys(e) AS k RETURN [k, valueType(e[k]), e[k]] ORDER BY k }] AS p ORDER BY l, t, p`)
}

func everyType(t *testing.T) folderDatabase {
	t.Helper()
	text, err := os.ReadFile("testdata/every_type.cypher")
	if err != nil {
		t.Fatal(err)
	}
	d := databaseIn(t, t.TempDir())
	d.script(string(text))
	return d
}

func TestExportedCypherRebuildsTheDatabase(t *testing.T) {
	const schema = "SHOW INDEXES YIELD createStatement"
	from := everyType(t)
	from.script(`CYPHER 25 CREATE ({none: [], control: '\u0000', v: vector([1, 2], 2, INT8), u: uuid()})`)
	for _, config := range []string{
		"ifNotExists: true", "useOptimizations: {type: 'NONE'}", "batchSize: 2, streamStatements: true",
		"cypherFormat: 'updateAll', multipleRelationshipsWithType: true",
	} {
		to := databaseIn(t, "")
		for _, row := range from.script("CALL apoc.export.cypher.all(null, {format: 'plain', " + config + "}) YIELD cypherStatements") {
			to.script(row[0].AsString())
		}
		if got, want := to.content()+to.text(schema), from.content()+from.text(schema); got != want {
			t.Errorf("%s:\n got %s\nwant %s", config, got, want)
		}
	}
}

func TestExportedFilesAreImported(t *testing.T) {
	const types = `{nan: 'Double', infinite: 'Double', date: 'Date', dates: 'Date', time: 'Time', times: 'Time',
		clock: 'LocalTime', clocks: 'LocalTime', gap: 'LocalDateTime', locals: 'LocalDateTime', offset: 'DateTime',
		overlap: 'DateTime', instants: 'DateTime', span: 'Duration', spans: 'Duration'}`
	const importJSON = "json('a.json', {cleanup: true, nodePropertyMappings: {Values: " + types +
		"}, relPropertyMappings: {`odd type`: " + types + "}})"
	from := everyType(t)
	for export, load := range map[string]string{
		"graphml.all('a.xml', {useTypes: true})": "graphml('a.xml', {readLabels: true, batchSize: 2})",
		"graphml.query('MATCH p = ()-->() RETURN p', 'a.gz', {useTypes: true, format: 'tinkerpop', compression: 'GZIP'})": "" +
			"graphml('file:///a.gz', {readLabels: true})",
		"json.all('file:///a.json')":                          importJSON,
		"json.all('a.json', {jsonFormat: 'JSON_ID_AS_KEYS'})": importJSON,
	} {
		if got := from.text("CALL apoc.export." + export + " YIELD nodes, relationships"); got != "[4, 4]" {
			t.Errorf("%s counts %s", export, got)
		}
		to := databaseIn(t, from.ImportDir)
		if to.script("CALL apoc.import." + load); to.content() != from.content() {
			t.Errorf("%s:\n got %s\nwant %s", export, to.content(), from.content())
		}
	}
}

// APOC reads a missing text and an empty one as the same cell. Its option chooses which of them survives, and nothing
// else may differ.
func TestExportedCSVIsImported(t *testing.T) {
	from := everyType(t)
	if got := from.text("CALL apoc.export.csv.all('a.csv', {bulkImport: true}) YIELD nodes, relationships"); got != "[4, 4]" {
		t.Errorf("the export counts %s", got)
	}
	const files = "[n IN ['', '.Named', '.Values.odd `label` <&> a%2Fb%2Ec'] | {fileName: 'a.nodes' + n + '.csv'}], " +
		"[n IN ['LINK', 'odd type'] | {fileName: 'a.relationships.' + n + '.csv'}]"
	for config, difference := range map[string]string{
		"{ignoreBlankString: true}": "MATCH (a:Values)-[r]->() REMOVE a.empty, r.empty",
		"{}": "MATCH (c:Named) WHERE c.name IS NULL SET c.name = '', c.min = ''; " +
			"MATCH ()-[r:LINK]->() WHERE r.label IS NULL SET r.label = ''",
	} {
		to, want := databaseIn(t, from.ImportDir), everyType(t)
		to.script("CALL apoc.import.csv(" + files + ", " + config + "); MATCH (n) REMOVE n.__csv_id")
		if want.script(difference); to.content() != want.content() {
			t.Errorf("%s:\n got %s\nwant %s", config, to.content(), want.content())
		}
	}
}

func TestExportsStayInTheImportFolder(t *testing.T) {
	outside := t.TempDir()
	d := databaseIn(t, t.TempDir())
	if err := os.Symlink(outside, filepath.Join(d.ImportDir, "link")); err != nil {
		t.Skip(err)
	}
	d.write("old", "kept")
	for file, last := range map[string]int{"link/a": 1, "../" + filepath.Base(outside) + "/a": 1, "file:///%2e%2e/a": 1, "old": 0} {
		query := fmt.Sprintf("CALL apoc.export.csv.query('UNWIND range(999, %d, -1) AS i RETURN 1 / i', '%s', {})", last, file)
		if _, err := d.Run(t.Context(), query, nil); err == nil {
			t.Errorf("%s succeeds", query)
		}
	}
	escaped, _ := os.ReadDir(outside)
	inside, _ := os.ReadDir(d.ImportDir)
	if old, _ := os.ReadFile(filepath.Join(d.ImportDir, "old")); len(escaped) > 0 || len(inside) != 2 || string(old) != "kept" {
		t.Errorf("outside %v, inside %v, the old file holds %q", escaped, inside, old)
	}
}

func TestExportsToFilesNeedLittleMemory(t *testing.T) {
	d := databaseIn(t, t.TempDir())
	d.script("UNWIND range(1, 20000) AS i CREATE (:A {text: 'some forty characters that take up space'})")
	d.MemoryLimit = 512 << 10
	for _, format := range []string{"csv", "json", "graphml", "cypher"} {
		d.script("CALL apoc.export." + format + ".all('a', {})")
		if _, err := d.Run(t.Context(), "CALL apoc.export."+format+".all(null, {stream: true})", nil); err == nil {
			t.Errorf("a stream of %s is not counted as memory", format)
		}
	}
}

func TestDoubtfulInputIsNamed(t *testing.T) {
	const (
		load    = "LOAD CSV WITH HEADERS FROM 'file:///a' AS row RETURN row"
		graphML = "CALL apoc.import.graphml('a', {batchSize: 1})"
	)
	d := databaseIn(t, t.TempDir())
	for _, c := range [][3]string{
		{load, "a\n\"x \"y\" z\"", "line 2, has characters after its closing quote"},
		{load, "a,b\n" + `"D:\","x"`, "legacy_quote_escaping"},
		{load, "a,a\n1,2", `a, line 1: the header has the column "a" twice`},
		{load, "a;b\n1;2", "FIELDTERMINATOR ';'"},
		{load, "People\na,b", "title row"},
		{load, "a\n\xe9", "line 2: the text is not UTF-8"},
		{load, "BZh91AY&SY", "bzip2"},
		{graphML, `<graphml><node id="a"/><edge source="a" target="b"/></graphml>`, "not in the file (1 nodes"},
		{graphML, `<!DOCTYPE g [<!ENTITY e "x">]><graphml>&e;</graphml>`, "entity"},
		{graphML, "<graphml>\n<graph>", "line 2"},
		{"CALL apoc.import.json('a')", `{"type":"node"} {"a":1}`, "JSON value 2"},
		{"CALL apoc.import.csv([{fileName: 'a'}], [], {})", ":ID\n1\n1", "a: line 3"},
	} {
		d.write("a", c[1])
		r, err := d.Run(t.Context(), c[0], nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Notifications)
		}
		if !strings.Contains(got, c[2]) {
			t.Errorf("%q: %s, want %q", c[1], got, c[2])
		}
	}
}

func FuzzImports(f *testing.F) {
	f.Add([]byte(`<graphml><key id="a" attr.list="long"/><node id="n"><data key="a">[1]</data></node></graphml>`))
	f.Add([]byte(`{"type":"node","id":1,"properties":{"p":{"crs":"cartesian","x":1,"y":2}}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		d, params := databaseIn(t, ""), &graph.Map{}
		params.Put("data", graph.Bytes(data))
		for _, format := range []string{"json", "graphml"} {
			_, err := d.Run(t.Context(), "CALL apoc.import."+format+"($data, {})", params)
			if e := status.As(err); err != nil && (e == nil || !strings.HasPrefix(e.Code, "Neo.ClientError")) {
				t.Errorf("%s: %v", format, err)
			}
		}
	})
}
