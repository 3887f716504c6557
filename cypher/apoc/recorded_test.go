package apoc_test

import (
	"encoding/base64"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"graticule/graph"
)

var recordings = flag.String("recordings", "testdata/readers", "folder that record.py has written")

// refused stands for an error among the answers.
const refused = "(an error)"

// difference is a kind of case in which the answer is meant to differ from APOC's. docs/apoc.md lists them.
type difference struct {
	suites             string
	input, ours, apocs string // regular expressions; input is for the arguments, joined by " | "
}

const isRefused, isRead, withoutV = `^\(an error\)$`, `^[^(]`, `^\[\["L"\],\["id","1","STRING"\]\]$`

var differences = []difference{
	// A cell that APOC drops without a word is refused, or read if it is a number.
	{"csv", `v:(int|long|short|float|double)\b`, isRefused + `|"(INTEGER|FLOAT)"|LIST<(INTEGER|FLOAT)>`, withoutV},
	{"csv", `\[\]\n1,"?(;.|.*;;|.*; "?\n)`, isRefused, withoutV},
	{"csv", `\n1,a,b\n`, isRefused, ``},
	// APOC stores these types as texts, or fails.
	{"csv", `v:(byte|short)\b`, isRefused + `|"INTEGER"|LIST<INTEGER|` + withoutV, `"v",".*","STRING"|` + isRefused},
	{"csv", `v:(char\[|point)|\n1,\n.*|v\n1\n`, isRead, isRefused},
	// Blanks around a value and an offset on a local time mean nothing, and an empty cell is no id.
	{"csv", `v:boolean.*\n.* false`, `false`, `true`},
	{"csv", `v:(local)?(date|time|datetime|duration)\b.*\n1,(.*;)? `, isRead, isRefused},
	{"csv", `\n,a\n`, `^\[\["L"\],\["v"`, ``},
	// An empty list has no type.
	{"csv", `\[\]\n1,;\n`, `"v",\[\],"LIST<NOTHING>"|"v","",`, `"v",\[\]`},

	// Any form of an offset or a zone is read for any letter of one, and a year may have any number of digits.
	{"date-parse date-fields date-convert", `[zZXxVO] \| |[zZXxVO]$|^12024|\+0200 \| iso_`, isRead, isRefused},
	{"date-fields date-convert", `EEEE|MMMM`, isRead, isRefused}, // a short name for a long one
	{"date-convert", `CEST 2024`, `\+02:00$`, ``},                // a named zone has an offset
	// Java takes WITA for WIT, and in these two functions IST for Abidjan and BST for Bougainville.
	{"date-parse", ` WITA `, isRead, ``},
	{"date-fields date-convert", ` [IB]ST `, `Jerusalem|Jersey|"IT"`, ``},

	{"xml", `<x:a/>|"1"w=|\|  <\?xml|UTF-32|1\.1.*CDATA\[x\]`, isRead, isRefused},
	{"xml", `1\.1.*&#1;`, isRefused, ``},
}

// TestReadersAnswerAsAPOC plays the answers that testdata/readers/record.py has recorded.
func TestReadersAnswerAsAPOC(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(*recordings, "*.jsonl"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for _, file := range files {
		suite := strings.TrimSuffix(filepath.Base(file), ".jsonl")
		t.Run(suite, func(t *testing.T) {
			t.Parallel()
			lines, d, meant := readRecording(t, file), openDatabase(t, nil), 0
			for _, line := range lines[1:] {
				ours, apocs, input := d.answer(suite, lines[0], line[1:]), line[0], strings.Join(line[1:], " | ")
				if ours == apocs {
					continue
				}
				if meant++; !slices.ContainsFunc(differences, func(x difference) bool { return x.covers(suite, input, ours, apocs) }) {
					t.Errorf("%q: got %s, APOC %s", input, ours, apocs)
				}
			}
			t.Logf("%d cases, of which %d differ", len(lines)-1, meant)
		})
	}
}

func (x difference) covers(suite, input, ours, apocs string) bool {
	return slices.Contains(strings.Fields(x.suites), suite) && regexp.MustCompile(x.input).MatchString(input) &&
		regexp.MustCompile(x.ours).MatchString(ours) && regexp.MustCompile(x.apocs).MatchString(apocs)
}

func readRecording(t *testing.T, file string) (lines [][]string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		fields := []string{refused} // which a null leaves as it is
		if err := json.Unmarshal([]byte(line), &fields); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, fields)
	}
	return lines
}

func (d database) answer(suite string, statements, arguments []string) (answer string) {
	parameters := graph.NewMap(2)
	parameters.Put("a", graph.Strings(arguments))
	if suite == "xml" {
		data, _ := base64.StdEncoding.DecodeString(arguments[0])
		parameters.Put("bytes", graph.Bytes(data))
	}
	for _, statement := range statements {
		r, err := d.Run(d.t.Context(), statement, parameters)
		if err != nil {
			if _, message, thrown := strings.Cut(err.Error(), "java.lang.RuntimeException: "); thrown && suite == "validate" {
				return message
			}
			return refused
		}
		for _, row := range r.Rows {
			answer += row[0].AsString()
		}
	}
	return answer
}

func TestMergeNodesWithOverlappingGroups(t *testing.T) {
	merge := func(groups string) string {
		return "MATCH (n) DETACH DELETE n ; UNWIND [1, 2, 3] AS i CREATE (:D {i: i})-[:R]->() ; " +
			"MATCH (a {i: 1}), (b {i: 2}), (c {i: 3}) UNWIND " + groups + " AS group " +
			"CALL apoc.refactor.mergeNodes(group, {properties: 'combine'}) YIELD node RETURN count(*) ; " +
			"MATCH (d:D) RETURN d.i, COUNT { (d)-->() } AS n ORDER BY n"
	}
	openDatabase(t, nil).expect([][2]string{
		{merge("[[a, b], [a, b, c]]"), "2 [1, 2, 3] 3"},
		{merge("[[a, b], [c, b]]"), "2 3 1 [1, 2] 2"},
		{merge("[[a, b], [a, b]]"), "2 3 1 [1, 2] 2"},
		{merge("[[a, b], [b, c]]"), "error…deleted"},
	})
}

func TestAllXMLReadersShareTheForms(t *testing.T) {
	const head = "<?xml version = '1.1' encoding = 'IBM850'?>\n"
	openDatabase(t, map[string]string{
		"g.xml":   head + "<graphml><graph><node id='\x82\r\nb'/></graph></graphml>",
		"bad.xml": "<a v='1\n2\n3'>\n</b>",
	}).expect([][2]string{
		{"CALL apoc.import.graphml('g.xml', {storeNodeIds: true}) YIELD nodes MATCH (n) RETURN n.id = 'é b'", "true"},
		{"CALL apoc.import.xml('g.xml') YIELD node MATCH (t:XmlTag {id: 'é b'}) " +
			"RETURN [node._xmlVersion, node._xmlEncoding] = ['1.1', 'IBM850']", "true"},
		{"CALL apoc.load.xml('bad.xml')", "error…line 4"},
	})
}
