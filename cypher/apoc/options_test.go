package apoc_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"graticule/cypher/apoc"
	"graticule/graph"
)

var probeFiles = map[string]string{
	"graph.json": `{"type": "node", "id": "0", "labels": ["J"], "properties": {"d": "2020-01-01"}}
		{"type": "relationship", "label": "R", "start": {"id": "0"}, "end": {"id": "0"}, "properties": {"d": "2020-01-01"}}`,
	"nodes.csv": "key:ID,list:string[],text,blank\n1,a;b,'q',\" \"\n1,,,\n",
	"graph.xml": `<graphml><graph><node id="n" labels=":G"/><edge source="n" target="n"/></graph></graphml>`,
	"text.xml":  "<a>axb\n  c</a>",
}

const probeGraph = `CREATE INDEX named FOR (n:P) ON (n.name) ; CREATE INDEX FOR ()-[r:KNOWS]-() ON (r.w) ;
	CREATE (a:P {name: 'a', age: 3, tags: ['x', 'y'], latitude: 1.0, longitude: 1.0})-[:KNOWS {w: 1}]->
		(b:P {name: 'b', latitude: 1.0, longitude: 1.0})-[:LIKES {w: 2}]->(c:Q {name: 'c', latitude: 1.0, longitude: 1.0}),
		(a)-[:LIKES {w: 4}]->(c)`

func TestEveryConfigHasDeclaredOptions(t *testing.T) {
	for _, name := range apoc.Configurable() {
		if strings.HasPrefix(name, "apoc.trigger.") { // they need a server, so node/triggers_test.go probes their one option
			continue
		}
		if !slices.ContainsFunc(apoc.DeclaredOptions(), func(o apoc.DeclaredOption) bool { return o.Covers(name) }) {
			t.Errorf("%s takes a config: declare the options that APOC reads in optionGroups", name)
		}
	}
}

// Each declared option changes the outcome of a statement in testdata/options.txt, or is refused there by its name.
func TestOptionsWorkOrAreRefused(t *testing.T) {
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, "<said>%s</said>", r.Header.Get("X-Say"))
	}))
	defer echo.Close()
	outcomes := map[string]string{}
	outcome := func(statement, entries string) string {
		statement = strings.ReplaceAll(strings.Replace(statement, "%s", entries, 1), ", }", "}")
		if _, known := outcomes[statement]; !known {
			d := openDatabase(t, probeFiles)
			d.parameters.Put("echo", graph.String(echo.URL))
			d.must(strings.ReplaceAll(probeGraph, ";\n", "; "))
			outcomes[statement] = d.outcome(statement)
		}
		return outcomes[statement]
	}
	text, err := os.ReadFile("testdata/options.txt")
	if err != nil {
		t.Fatal(err)
	}
	unprobed := slices.DeleteFunc(apoc.DeclaredOptions(), func(o apoc.DeclaredOption) bool { return o.Hint })
	statement := ""
	for line := range strings.Lines(string(text)) {
		probe, isProbe := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "  ")
		if !isProbe {
			statement = probe
			continue
		}
		probe, refused := strings.CutPrefix(probe, "! ")
		base, entry, hasBase := strings.Cut(probe, " | ")
		if !hasBase {
			base, entry = "", probe
		}
		name, _, _ := strings.Cut(entry, ":")
		with := outcome(statement, strings.TrimPrefix(base+", "+entry, ", "))
		switch {
		case refused != strings.Contains(with, "`"+name+"` is not supported"), strings.Contains(with, "SyntaxError"):
			t.Errorf("%s\nwith %s: %s", statement, probe, with)
		case with == outcome(statement, base):
			t.Errorf("%s\n%s has no effect: %s", statement, entry, with)
		}
		unprobed = slices.DeleteFunc(unprobed, func(o apoc.DeclaredOption) bool {
			return o.Name == name && slices.ContainsFunc(apoc.Configurable(), func(procedure string) bool {
				return o.Covers(procedure) && strings.Contains(statement, procedure+"(")
			})
		})
	}
	for _, o := range unprobed {
		t.Errorf("no probe shows that %s has an effect: add one to testdata/options.txt", o.Name)
	}
}

func TestOptionOfTheWrongTypeIsNamed(t *testing.T) {
	d := openDatabase(t, nil)
	for statement, want := range map[string]string{
		"CALL apoc.periodic.iterate('RETURN 1 AS x', 'CREATE ()', {batchSize: 'many'})": "`batchSize` must be an integer, but is many",
		"CALL apoc.load.json('a.json', '', {compression: 1})":                           "`compression` must be a string",
		"RETURN apoc.map.removeKey({}, 'k', {recursive: []})":                           "`recursive` must be a boolean",
	} {
		if got := d.outcome(statement); !strings.Contains(got, want) {
			t.Errorf("%s: %s", statement, got)
		}
	}
}
