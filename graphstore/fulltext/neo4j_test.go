package fulltext

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// These tests generate texts and queries from testdata/words.txt and compare with what Neo4j 5.26 made of them.
var (
	recordJars = flag.String("record-jars", "", "folder of Neo4j's jars, whose terms replace the recorded ones")
	recordBolt = flag.String("record-bolt", "", "address of a Neo4j whose hits replace the recorded ones")
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// recorded reads answers from a file, after replacing them if record is not nil.
func recorded[T any](t *testing.T, file string, record func() T) (answers T) {
	if record != nil {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		check(t, errors.Join(json.NewEncoder(w).Encode(record()), w.Close()))
		check(t, os.WriteFile(file, packed.Bytes(), 0o644))
	}
	packed, err := os.ReadFile(file)
	check(t, err)
	r, err := gzip.NewReader(bytes.NewReader(packed))
	check(t, err)
	check(t, json.NewDecoder(r).Decode(&answers))
	return answers
}

type generator struct {
	*rand.Rand
	groups map[string][]string
	all    []string
}

func newGenerator(t *testing.T) *generator {
	text, err := os.ReadFile("testdata/words.txt")
	check(t, err)
	g := &generator{Rand: rand.New(rand.NewPCG(1, 1)), groups: map[string][]string{}}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		g.groups[words[0]], g.all = words[1:], append(g.all, words[1:]...)
	}
	return g
}

func (g *generator) oneOf(options ...string) string { return options[g.IntN(len(options))] }

func (g *generator) text(words []string, n int) (text string) {
	for range n {
		text += g.oneOf(words...)
		if g.IntN(3) > 0 {
			text += " "
		} else {
			text += g.oneOf("", ", ", ". ", "-", " - ", "/", ".", "'", "_", ":", "\t", "\u00a0", "\u3000", "。", "、", "! ", " (", ") ")
		}
	}
	return text
}

// ownTerms are the analyzers that stem or split otherwise than Neo4j's, as docs/search.md says.
var ownTerms = strings.Fields("armenian basque brazilian bulgarian catalan czech galician greek indonesian latvian " +
	"lithuanian thai")

func TestTermsEqualThoseOfNeo4j(t *testing.T) {
	g := newGenerator(t)
	var lines []string
	for _, r := range recipes {
		words, texts := g.groups[r.name], 20
		switch {
		case slices.Contains(ownTerms, r.name):
			continue
		case words == nil || r.name == "cjk":
			words, texts = slices.Concat(g.all, g.groups["shapes"], g.groups["cjk"], g.groups["emoji"]), 150
			lines = append(lines, r.name+" x "+strings.Repeat("é", 600)+" y")
		}
		for _, w := range words {
			lines = append(lines, r.name+" "+w)
		}
		for range texts {
			lines = append(lines, r.name+" "+g.text(words, 5))
		}
	}
	var record func() []string
	if *recordJars != "" {
		record = func() []string {
			java := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", *recordJars+"/*", "testdata/Terms.java")
			java.Stdin, java.Stderr = strings.NewReader(strings.Join(lines, "\n")), os.Stderr
			out, err := java.Output()
			check(t, err)
			return strings.Split(string(out), "\n")
		}
	}
	want := recorded(t, "testdata/terms.json.gz", record)
	for i, line := range lines {
		name, text, _ := strings.Cut(line, " ")
		got := ""
		for _, term := range analyzer(t, name).Terms(text) {
			got += fmt.Sprintf("%d:%s ", term.Position, term.Text)
		}
		// Neo4j drops a classic word that is too long, and ends a Hebrew acronym before any punctuation.
		if name == "classic" && len(text) > 600 || strings.Contains(text, `צה"ל:`) {
			continue
		}
		if got != want[i] {
			t.Errorf("%.200s\n  got %.300s\nNeo4j %.300s", line, got, want[i])
		}
	}
	t.Logf("%d texts", len(lines))
}

// query makes mostly valid queries, some of which are typed like titles or questions.
func (g *generator) query(words, texts []string, depth int) (query string) {
	word := func() string { return strings.NewReplacer(":", `\:`, "/", `\/`, `"`, `\"`).Replace(g.oneOf(words...)) }
	for i := range 1 + g.IntN(4) {
		if i > 0 {
			query += g.oneOf(" ", " ", " ", " ", " ", " AND ", " AND ", " OR ", " && ", " || ", " - ", " + ", " ! ", ", ", "\u3000")
		}
		query += g.oneOf("", "", "", "", "", "", "", "", "", "", "+", "-", "!", "NOT ", "- ", "a:", "b: ", "+a :", "none:")
		letters := []rune(strings.Trim(g.oneOf(words...), `":/`) + "x")
		head := strings.NewReplacer(":", "?", "/", "?", `"`, "?").Replace(string(letters[:1+g.IntN(len(letters))]))
		switch kind := g.IntN(24); {
		case kind < 3:
			run := strings.Fields(strings.ReplaceAll(g.oneOf(texts...), `"`, `\"`))
			run = run[g.IntN(len(run)):]
			if run = run[:min(len(run), 2+g.IntN(2))]; kind == 0 {
				g.Shuffle(len(run), func(i, j int) { run[i], run[j] = run[j], run[i] })
				run = append(run, run[0])[:len(run)+g.IntN(2)]
			}
			query += `"` + strings.Join(run, " ") + `"` + g.oneOf("", "", "~1", "~4", " ~2", "^2~3", "~")
		case kind < 6:
			query += g.oneOf(word(), head) + g.oneOf("~", "~", "~1", "~2", "~0", "~0.6", "~5", " ~1")
		case kind < 8:
			query += g.oneOf(head+"*", head+"*", "*"+head, head+"?", "?"+head+"*", "*")
		case kind == 8:
			query += g.oneOf("[", "{") + g.oneOf(word(), "*", `"a b"`) + " TO " + g.oneOf(word(), "*") + g.oneOf("]", "}")
		case kind == 9:
			query += "/" + g.oneOf("PUMP.*", "[a-m]+s?", "(ox|valve)@", `"u.s.a".?`, "<1-20>", "<01-15>.*", `\d+`, "[^a-z]{2,3}",
				"^the$", "ox#|v", ".{2}", `.*\..*`, "*a", "(a") + "/"
		case kind < 12 && depth > 0:
			query += "(" + g.query(words, texts, depth-1) + ")"
		case kind == 12 && g.IntN(3) == 0:
			query += g.oneOf("*:*", "&", "&&x", "AND", "(", `"`, `\`, "x~1.5", "x^", "x^ 2", `\u0070ump`, `\u00`, "?", "TO", "]", "-")
		default:
			query += word()
		}
		query += g.oneOf("", "", "", "", "", "", "", "", "", "", "", "", "^2", " ^0.5")
	}
	return query
}

// hitsOfNeo4j gives the score of each document for each query; nil for a query that is refused.
func hitsOfNeo4j(t *testing.T, name string, docs [][]string, queries []string) (out []map[uint64]float32) {
	driver, err := neo4j.NewDriverWithContext(*recordBolt, neo4j.NoAuth())
	check(t, err)
	defer func() { check(t, driver.Close(t.Context())) }()
	run := func(query string, x any) (*neo4j.EagerResult, error) {
		return neo4j.ExecuteQuery(t.Context(), driver, query, map[string]any{"x": x}, neo4j.EagerResultTransformer)
	}
	for _, query := range []string{
		"DROP INDEX recorded IF EXISTS", "MATCH (n:Recorded) DELETE n",
		"UNWIND range(0, size($x) - 1) AS i CREATE (:Recorded {i: i, a: $x[i][0], b: $x[i][1]})",
		"CREATE FULLTEXT INDEX recorded FOR (n:Recorded) ON EACH [n.a, n.b] " +
			"OPTIONS {indexConfig: {`fulltext.analyzer`: '" + name + "'}}",
		"CALL db.awaitIndexes()",
	} {
		_, err := run(query, docs)
		check(t, err)
	}
	for _, query := range queries {
		res, err := run("CALL db.index.fulltext.queryNodes('recorded', $x) YIELD node, score RETURN node.i, score", query)
		if neo4j.IsNeo4jError(err) {
			out = append(out, nil)
			continue
		}
		check(t, err)
		scores := map[uint64]float32{}
		for _, r := range res.Records {
			scores[uint64(r.Values[0].(int64))] = float32(r.Values[1].(float64))
		}
		out = append(out, scores)
	}
	return out
}

func TestHitsEqualThoseOfNeo4j(t *testing.T) {
	for name, groups := range map[string]string{
		DefaultAnalyzer: "english unspaced emoji shapes", "english": "english", "cjk": "cjk", "classic": "shapes",
		"standard-folding": "french others", "german": "german", "keyword": "danish", "whitespace": "english",
	} {
		t.Run(name, func(t *testing.T) {
			g := newGenerator(t)
			var words, texts, queries []string
			for group := range strings.FieldsSeq(groups) {
				words = append(words, g.groups[group]...)
			}
			x, docs := New(analyzer(t, name), []string{"a", "b"}), make([][]string, 25)
			for id := range docs {
				docs[id] = []string{g.text(words, 2+g.IntN(12)), g.oneOf(words...) + g.oneOf("", " "+g.oneOf(words...))}
				x.Put(uint64(id), [][]string{docs[id][:1], docs[id][1:]})
				texts = append(texts, docs[id]...)
			}
			for i := range 400 {
				if queries = append(queries, g.query(words, texts, 2)); i < len(texts) {
					queries = append(queries, texts[i])
				}
			}
			var record func() []map[uint64]float32
			if *recordBolt != "" {
				record = func() []map[uint64]float32 { return hitsOfNeo4j(t, name, docs, queries) }
			}
			for i, want := range recorded(t, "testdata/hits-"+name+".json.gz", record) {
				if name == "standard-folding" && strings.ContainsAny(queries[i], "*?~/[{") {
					continue // Neo4j does not fold patterns, so that été* misses été
				}
				hits, err := x.Search(queries[i], Options{Limit: -1})
				differs := func(h Hit) bool {
					score, found := want[h.ID]
					return !found || math.Abs(float64(score-h.Score)) > 1e-4*max(1, float64(score))
				}
				if (err != nil) != (want == nil) || len(hits) != len(want) || slices.ContainsFunc(hits, differs) {
					t.Errorf("%s\n  got %.200s (%v)\nNeo4j %.200s (refused: %v)", queries[i], show(hits), err, fmt.Sprint(want), want == nil)
				}
			}
		})
	}
}
