package guard

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"graticule/cypher"
	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/testing/cases"
)

// keptQueries use each total and each kind of verdict.
var keptQueries = []string{
	"MATCH (e) RETURN count(*)", "MATCH (e:A) RETURN count(*)", "MATCH ()-[e]->() RETURN count(*)",
	"MATCH ()-[:R]->() RETURN count(*)", "CALL apoc.meta.stats() YIELD relTypes RETURN relTypes",
	"MATCH (e) RETURN sum(e.n), count(e.text), count(e.region), sum(COUNT { (e)--() })",
	"MATCH ()-[e:R]->() WHERE e.n >= 0 RETURN sum(e.n), count(e.text), count(e.region)",
	"CALL db.index.fulltext.queryNodes('texts', 'w1 OR w2') YIELD score RETURN count(*), max(score)",
	"CALL db.index.fulltext.queryRelationships('notes', 'w1') YIELD score RETURN count(*), max(score)",
}

func largerGraph(t *testing.T, nodes int) *cyphertest.Database {
	size := fmt.Sprint(nodes)
	const properties = "{id: i, n: i % 41, region: ['eu', 'us', 'ap'][i % 3], text: ['w1', 'w2 w3', 'w4'][i % 5]}"
	return open(t, "CREATE INDEX FOR (e:A) ON (e.id)", "CREATE INDEX FOR ()-[e:R]-() ON (e.n)",
		"CREATE FULLTEXT INDEX texts FOR (e:A) ON EACH [e.text]", "CREATE FULLTEXT INDEX notes FOR ()-[e:R]-() ON EACH [e.text]",
		"WITH "+size+" AS size UNWIND range(0, size - 1) AS i CREATE (e:A "+properties+") WITH e WHERE e.id % 4 = 0 SET e:B",
		"WITH "+size+" AS size UNWIND range(0, size - 1) AS i MATCH (a:A {id: i}), (b:A {id: i * 7 % size}) CREATE (a)-[:R "+properties+"]->(b)",
		"CALL db.awaitIndexes()")
}

func randomWrite(r *rand.Rand, nodes int) string {
	first := r.IntN(nodes)
	return fmt.Sprintf("MATCH (a:A)-[e]->(b) WHERE %d <= a.id < %d ", first, first+pick(r, 1, 3, 3, 10, 10, 400)) + pick(r,
		"SET a.region = 'eu', a.n = 3", "SET a.region = 'us', a.n = 33", "SET a.region = null, a.n = null",
		"SET e.region = 'eu', e.n = 3", "SET e.region = 'us', e.n = 33", "SET a:B", "REMOVE a:B", "SET a:C",
		"SET a.text = 'w1 w1 w5', e.text = 'w1 w6'", "SET a.text = apoc.text.repeat('w2 ', 100 + a.id % 9 + "+fmt.Sprint(r.IntN(9))+")",
		"DELETE e", "DETACH DELETE a", "CREATE (a)-[:R {n: 7, region: 'eu', text: 'w1'}]->(:A:B {n: 7, region: 'eu', text: 'w2'})")
}

// runIn is run within a transaction that stays open.
func runIn(t testing.TB, d *cyphertest.Database, tx *graphstore.Tx, as *Rights, text string) (rows []string) {
	t.Helper()
	p, err := d.Engine.Prepare(text, 5)
	if err != nil {
		t.Fatal(err)
	}
	cursor, err := p.Execute(t.Context(), cypher.Env{Environment: exec.Environment{Graph: as.Over(tx), Account: &exec.Account{}}})
	if err != nil {
		t.Fatal(err)
	}
	defer cursor.Close()
	if _, err := cursor.Fetch(-1, func(row []graph.Value) error {
		rows = append(rows, cases.Text(graph.List(row)))
		return nil
	}); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return rows
}

// unusedIDs are far above those that a test's database has leased.
type unusedIDs struct{ last uint64 }

func (u *unusedIDs) next() uint64 { u.last++; return 1<<20 + u.last }

func (u *unusedIDs) NodeID(context.Context) (graph.NodeID, error) { return graph.NodeID(u.next()), nil }
func (u *unusedIDs) RelID(context.Context) (graph.RelID, error)   { return graph.RelID(u.next()), nil }

func begin(t testing.TB, d *cyphertest.Database, write bool) *graphstore.Tx {
	tx, err := d.Store.Begin(t.Context(), graphstore.TxConfig{Write: write, IDs: &unusedIDs{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(tx.Close)
	return tx
}

func TestWhatIsKeptFollowsCommits(t *testing.T) {
	for seed := range uint64(4) {
		r, d := rand.New(rand.NewPCG(seed, 2)), largerGraph(t, 900)
		_, commands := randomPrivileges(r)
		commands = append(commands, "GRANT MATCH {*} ON GRAPH * FOR (e:A) WHERE e.region = 'eu'",
			"GRANT MATCH {*} ON GRAPH * FOR ()-[e]-() WHERE e.n < 30")
		rights, snapshots := granted(t, commands...), []*graphstore.Tx{}
		for range 15 {
			write := randomWrite(r, 900)
			if _, err := run(d, nil, write); err != nil {
				t.Fatalf("%s: %v", write, err)
			}
			snapshots = append(snapshots, begin(t, d, false))
			for _, query := range keptQueries {
				tx := pick(r, snapshots[len(snapshots)-1], snapshots[len(snapshots)-1], pick(r, snapshots...))
				if got, want := runIn(t, d, tx, rights, query), runIn(t, d, tx, granted(t, commands...), query); !slices.Equal(got, want) {
					t.Fatalf("seed %d: %s after %s: %v, want %v", seed, query, write, got, want)
				}
			}
		}
	}
}

// aboveBorrowing is a number of nodes at which transactions that may write use the shelf.
const aboveBorrowing = 4500

func TestTotalsIncludeTheWritesOfTheirTransaction(t *testing.T) {
	r, d := rand.New(rand.NewPCG(1, 3)), largerGraph(t, aboveBorrowing)
	rights := granted(t, "GRANT MATCH {*} ON GRAPH * FOR (e:A) WHERE e.region = 'eu'", "DENY TRAVERSE ON GRAPH * NODES C",
		"GRANT MATCH {*} ON GRAPH * FOR ()-[e]-() WHERE e.n < 30")
	for range 10 {
		tx := begin(t, d, true)
		for range 4 {
			write := randomWrite(r, aboveBorrowing)
			runIn(t, d, tx, pick(r, rights, nil), write)
			for _, pair := range [][2]string{
				{"MATCH (e:A) RETURN count(*)", "MATCH (e:A) RETURN sum(1 + 0 * id(e))"},
				{"MATCH ()-[e:R]->() RETURN count(*)", "MATCH ()-[e:R]->() RETURN sum(1 + 0 * id(e))"},
			} {
				if got, want := runIn(t, d, tx, rights, pair[0]), runIn(t, d, tx, rights, pair[1]); !slices.Equal(got, want) {
					t.Fatalf("%s after %s: %v, want %v", pair[0], write, got, want)
				}
			}
		}
		tx.Close()
	}

	// The second statement restores the committed value, and is still judged by that of the first.
	tx := begin(t, d, true)
	runIn(t, d, tx, nil, "MATCH (a:A {id: 1}) SET a.region = 'eu'")
	got := runIn(t, d, tx, rights, `MATCH (a:A {id: 1}) SET a.region = 'us' WITH count(*) AS k
		CALL apoc.meta.stats() YIELD nodeCount RETURN nodeCount`)
	if !slices.Equal(got, []string{"[1501]"}) {
		t.Errorf("%v", got)
	}
}

func TestAStatementThatWritesKeepsItsVerdictsToItself(t *testing.T) {
	d := largerGraph(t, aboveBorrowing)
	const sum = "MATCH (e:A) RETURN count(e.id)"
	for write, want := range map[string]string{"SET a:C": "[1499]", "CREATE (:A {id: -1})": "[1501]"} {
		rights := granted(t, "GRANT MATCH {*} ON GRAPH * FOR (e:A) WHERE e.region = 'eu'", "DENY TRAVERSE ON GRAPH * NODES C")
		tx := begin(t, d, true)
		own := runIn(t, d, tx, rights, "MATCH (e:A) WITH max(e) AS a "+write+" WITH count(*) AS k "+sum)
		others := runIn(t, d, begin(t, d, false), rights, sum)
		if tx.Close(); own[0] != want || others[0] != "[1500]" || rights.policy.shelf.blocks == 0 {
			t.Errorf("%s: the writer counts %v, others %v", write, own, others)
		}
	}
}

func TestKeptAnswersConflictWithAChangeOfWhatTheyRestOn(t *testing.T) {
	d := largerGraph(t, aboveBorrowing)
	rights := granted(t, "GRANT MATCH {*} ON GRAPH * FOR (e:A) WHERE e.region = 'eu'", "DENY TRAVERSE ON GRAPH * NODES C",
		"GRANT MATCH {*} ON GRAPH * FOR ()-[e]-() WHERE e.n < 30")
	const nodes, rels = "MATCH (e:A) RETURN count(*)", "MATCH ()-[:R]->() RETURN count(*)"
	const sum = "MATCH (e:A) RETURN sum(e.n)"
	const node, rel = "MATCH (a:A {id: 3}) ", "MATCH (:A {id: 3})-[e]->() "
	for _, c := range []struct {
		read, write string
		conflicts   bool
	}{
		{nodes, node + "SET a.region = 'us'", true}, {nodes, node + "SET a:C", true}, {nodes, "CREATE (:A)", true},
		{rels, rel + "SET e.n = 35", true}, {rels, node + "SET a:C", true}, {rels, rel + "DELETE e", true},
		{sum, "MATCH (a:A {id: 4498}) SET a.region = 'eu'", true}, {sum, "MATCH (a:A {id: 4497}) SET a:C", true},
		{nodes, node + "SET a.other = 1", false}, {sum, node + "SET a.other = 1", false},
	} {
		runIn(t, d, begin(t, d, false), rights, c.read)
		tx, other := begin(t, d, true), begin(t, d, true)
		runIn(t, d, tx, rights, c.read)
		runIn(t, d, tx, rights, "CREATE (:Sum)")
		runIn(t, d, other, nil, c.write)
		reader, err := tx.Prepare()
		writer, otherErr := other.Prepare()
		if err != nil || otherErr != nil {
			t.Fatal(err, otherErr)
		}
		if slices.ContainsFunc(writer.Writes, func(h uint64) bool { return slices.Contains(reader.Reads, h) }) != c.conflicts {
			t.Errorf("%s beside %s: conflicts should be %v", c.read, c.write, c.conflicts)
		}
		tx.Close()
		other.Close()
	}
}

// Whatever plan a statement that writes has, a change of its answer must be a conflict.
func TestAChangedAnswerIsAConflict(t *testing.T) {
	d := open(t, `UNWIND range(0, 299) AS i CREATE (n:A {id: i, n: i % 40}) WITH collect(n) AS all
		UNWIND range(0, 2999) AS i WITH all[i % 300] AS a, all[(i % 300 + i / 300 + 1) % 300] AS b, i
		CREATE (a)-[:$(CASE WHEN i < 300 THEN 'S' ELSE 'R' END)]->(b)`)
	writes := []string{
		"MATCH (a:A {id: 3}) SET a.n = 7", "MATCH (a:A {id: 3}) REMOVE a:A", "MATCH (a:A {id: 3}) DETACH DELETE a",
		"MATCH (:A {id: 3})-[e:R]->({id: 5}) DELETE e", "MATCH (:A {id: 3})-[e:S]->() DELETE e", "CREATE (:A {n: 5})",
		"MATCH (a:A {id: 90}), (b:A {id: 5}) CREATE (a)-[:R]->(b), (a)-[:S]->(b)",
	}
	for _, read := range []string{
		"MATCH (a:A)-[:R]->(:A)-[:R]->(c:A) WITH sum(c.n) AS n",
		"MATCH (a:A)-[:R]->(b)-[:S]->(c)<-[:R]-(a) WITH sum(c.n) AS n",
		"MATCH (a:A)-[:S*1..2]->(b:A) WHERE b.n > 5 WITH sum(a.n + b.n) AS n",
		"MATCH (a:A) OPTIONAL MATCH (a)-[e:R]->(:A) WITH count(e) AS n",
		"MATCH (b:A {id: 5}), (a:A) WHERE (a)-[:R]->(b) WITH sum(a.n) AS n",
		"UNWIND range(0, 60) AS v OPTIONAL MATCH (a:A)-[:S]->(b) WHERE a.n + b.n = v WITH sum(v + a.id) AS n",
		"UNWIND [1, 2] AS v WITH sum(COUNT { (:A {n: 5})<-[:R]-() }) AS n",
	} {
		changed := 0
		for _, write := range writes {
			tx, other := begin(t, d, true), begin(t, d, true)
			before := runIn(t, d, tx, nil, read+" CREATE (:Sum {n: n}) RETURN n")
			runIn(t, d, other, nil, write)
			after := runIn(t, d, other, nil, read+" RETURN n")
			reader, err := tx.Prepare()
			writer, otherErr := other.Prepare()
			if err != nil || otherErr != nil {
				t.Fatal(err, otherErr)
			}
			if !slices.Equal(before, after) {
				if changed++; !slices.ContainsFunc(writer.Writes, func(h uint64) bool { return slices.Contains(reader.Reads, h) }) {
					t.Errorf("%s beside %s: no conflict, though %v becomes %v", read, write, before, after)
				}
			}
			tx.Close()
			other.Close()
		}
		if changed < 2 {
			t.Errorf("only %d writes change the answer of %s", changed, read)
		}
	}
}

func TestTheShelfLetsGo(t *testing.T) {
	d, rights := largerGraph(t, 1200), granted(t, "GRANT MATCH {*} ON GRAPH * FOR (e:A) WHERE e.region = 'eu'")
	s := &rights.policy.shelf
	count := func() {
		t.Helper()
		if got, err := run(d, rights, "MATCH (e:A) RETURN count(*)"); err != nil || got[0] != "400" {
			t.Fatal(got, err)
		}
	}
	count()
	s.sweep()
	count()
	if s.sweep(); len(s.items) != 2 || s.blocks == 0 {
		t.Errorf("%d items in use, with %d blocks", len(s.items), s.blocks)
	}
	if s.sweep(); len(s.items) > 0 || s.blocks > 0 {
		t.Errorf("%d idle items, with %d blocks", len(s.items), s.blocks)
	}
	shelvedBlocks.Add(shelvedMax)
	defer shelvedBlocks.Add(-shelvedMax)
	if count(); s.items[memoKey{}] != nil || s.blocks > 0 {
		t.Errorf("%d blocks beyond the limit", s.blocks)
	}
}
