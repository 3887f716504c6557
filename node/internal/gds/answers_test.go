package gds_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/cypher/cyphertest"
	"graticule/node/internal/gds"
	"graticule/status"
)

var record = flag.String("record", "", "address of an empty Neo4j with GDS 2.13 whose answers replace the recorded ones")

var only = flag.String("only", "", "the scripts to record, with spaces between; the other answers are kept")

const answersFile = "testdata/answers.json.gz"

// sample is a seeded random graph with weights and isolated nodes.
type sample struct {
	label        string
	nodes, edges int
	multi        bool // with self-loops and parallel relationships
	groups       int  // planted communities
	scripts      string
}

var samples = []sample{
	{"Sparse", 40, 45, false, 1, "project algorithms paths simple catalog subgraphs structure measures links"},
	{"Dense", 25, 160, false, 1, "project algorithms paths simple structure measures"},
	{"Multi", 16, 70, true, 1, "project algorithms paths catalog subgraphs errors structure measures links deprecated refusals"},
	{"Large", 300, 900, true, 1, "project algorithms paths structure measures"},
	{"Isolated", 5, 0, false, 1, "project algorithms paths"},
	{"Empty", 0, 0, false, 1, "empty"},
	{"Planted", 3000, 15000, false, 30, "project quality randomised"},
}

func (s sample) data() map[string]any {
	r := rand.New(rand.NewPCG(1, uint64(s.nodes)))
	nodes, edges, joined := []any{}, []any{}, map[[2]int]bool{}
	for k := range s.nodes {
		vector := make([]any, 8)
		for i := range vector {
			vector[i] = r.NormFloat64()
		}
		nodes = append(nodes, map[string]any{
			"k": int64(k), "seed": r.Int64N(9), "x": r.Float64() / 200, "y": r.Float64() / 200, "vector": vector,
			"tags": []any{r.Int64N(3), 3 + r.Int64N(3), 6 + r.Int64N(3)}[:1+r.IntN(3)],
		})
	}
	for len(edges) < s.edges {
		u, v := r.IntN(s.nodes-2), r.IntN(s.nodes-2)
		if r.IntN(10) < 6 {
			v += u%s.groups - v%s.groups
		}
		if pair := [2]int{min(u, v), max(u, v)}; s.multi || u != v && !joined[pair] {
			joined[pair] = true
			edges = append(edges, []any{int64(u), int64(v), 0.5 + 4*r.Float64(), 1 + r.Int64N(3)})
		}
	}
	return map[string]any{"nodes": nodes, "edges": edges}
}

type runner func(query string, params map[string]any) ([]any, error)

// play loads the sample and passes on the sorted rows, or the error code, of each statement of its scripts. In these,
// LABEL is the label of the sample, K(id) the key of a node, and $a, $b and $c are the ids of three nodes.
func (s sample) play(t *testing.T, run runner, answer func(key string, rows any)) {
	keyOf := regexp.MustCompile(`\bK\((\w+)\)`)
	expand := func(text string) string {
		return keyOf.ReplaceAllString(strings.ReplaceAll(text, "LABEL", s.label), "gds.util.asNode($1).k")
	}
	setup := func(query string, params map[string]any) []any {
		rows, err := run(expand(query), params)
		must(t, err)
		return rows
	}
	setup("CALL gds.graph.list() YIELD graphName AS name CALL gds.graph.drop(name) YIELD nodeCount RETURN 1", nil)
	setup("CREATE (:LABEL {unused: true})", nil) // so that the label is known
	setup("MATCH (n:LABEL {unused: true}) REMOVE n:LABEL", nil)
	if len(setup("MATCH (n:LABEL) RETURN 1 LIMIT 1", nil)) == 0 {
		setup(`UNWIND $nodes AS p CREATE (n:LABEL) SET n = p FOREACH (_ IN range(1, p.k % 2) | SET n:LABELOdd)
			WITH collect(n) AS all UNWIND $edges AS e WITH all[e[0]] AS a, all[e[1]] AS b, e
			CREATE (a)-[:R {w: e[2], i: e[3]}]->(b)`, s.data())
	}
	params := map[string]any{}
	for i, row := range setup("MATCH (n:LABEL) RETURN id(n) ORDER BY COUNT { (n)-[:R]->() } DESC, n.k LIMIT 3", nil) {
		params["abc"[i:i+1]] = int64(row.([]any)[0].(float64))
	}
	for _, script := range strings.Fields(s.scripts) {
		text, err := os.ReadFile("testdata/" + script + ".cypher")
		must(t, err)
		for statement := range strings.SplitSeq(strings.TrimSuffix(string(text), ";\n"), ";\n") {
			key := s.label + ": " + strings.TrimSpace(statement)
			rows, err := run(expand(statement), params)
			if err != nil {
				if script != "errors" && script != "refusals" {
					t.Errorf("%s: %v", key, err)
				}
				answer(key, status.As(err).Code)
				continue
			}
			slices.SortFunc(rows, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
			answer(key, append([]any{}, rows...))
		}
	}
}

func recordAnswers(t *testing.T) {
	driver, err := neo4j.NewDriverWithContext(*record, neo4j.NoAuth())
	must(t, err)
	defer func() { must(t, driver.Close(t.Context())) }()
	run := func(query string, params map[string]any) (rows []any, _ error) {
		res, err := neo4j.ExecuteQuery(t.Context(), driver, query, params, neo4j.EagerResultTransformer)
		if e, ok := err.(*neo4j.Neo4jError); ok {
			return nil, status.New(e.Code, "", "at GDS: %s", e.Msg)
		}
		must(t, err)
		for _, r := range res.Records {
			rows = append(rows, plain(cyphertest.Value(r.Values)))
		}
		return rows, nil
	}
	answers := map[string]any{}
	if *only != "" {
		answers = readAnswers(t)
	}
	for _, s := range samples {
		s.scripts = strings.Join(slices.DeleteFunc(strings.Fields(s.scripts), func(script string) bool {
			return *only != "" && script != "project" && !slices.Contains(strings.Fields(*only), script)
		}), " ")
		if s.scripts == "" || s.scripts == "project" {
			continue
		}
		s.play(t, run, func(key string, rows any) { answers[key] = rows })
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	must(t, json.NewEncoder(w).Encode(answers))
	must(t, w.Close())
	must(t, os.WriteFile(answersFile, packed.Bytes(), 0o644))
}

// difference describes the first place where two answers differ; "" if there is none.
func difference(got, want any, agree func(got, want float64) bool) string {
	switch g := got.(type) {
	case float64:
		if w, ok := want.(float64); ok && agree(g, w) {
			return ""
		}
	case []any:
		if w, ok := want.([]any); ok && len(w) == len(g) {
			for i := range g {
				if d := difference(g[i], w[i], agree); d != "" {
					return fmt.Sprintf("[%d]%s", i, d)
				}
			}
			return ""
		}
	}
	if fmt.Sprint(got) == fmt.Sprint(want) {
		return ""
	}
	return fmt.Sprintf(" got %.500s, GDS has %.500s", fmt.Sprint(got), fmt.Sprint(want))
}

func readAnswers(t *testing.T) (answers map[string]any) {
	packed, err := os.ReadFile(answersFile)
	must(t, err)
	r, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	must(t, json.NewDecoder(r).Decode(&answers))
	return answers
}

func TestAnswersEqualThoseOfGDS(t *testing.T) {
	if *record != "" {
		recordAnswers(t)
	}
	answers := readAnswers(t)
	server := newServer(t, gds.Limits{Threads: 4})
	run := func(query string, params map[string]any) ([]any, error) {
		return server.run(t.Context(), query, params)
	}
	for _, s := range samples {
		s.play(t, run, func(key string, rows any) {
			agree := func(got, want float64) bool { return math.Abs(got-want) <= 1e-8*max(1, math.Abs(want)) }
			switch {
			case strings.HasSuffix(key, "quality"):
				t.Logf("%.60s: %v, GDS has %v", key, rows, answers[key])
				agree = func(got, want float64) bool { return got >= 0.97*want }
			case strings.HasSuffix(key, "approximate"): // GDS takes distributions from histograms
				agree = func(got, want float64) bool { return math.Abs(got-want) <= 1e-4*math.Abs(want) }
			}
			if d := difference(rows, answers[key], agree); d != "" {
				t.Errorf("%s\n%s", key, d)
			}
		})
	}
	t.Logf("%d answers", len(answers))
}
