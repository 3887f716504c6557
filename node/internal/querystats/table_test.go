package querystats

import (
	"fmt"
	"testing"
	"time"
)

func TestSummaries(t *testing.T) {
	for statement, want := range map[string]string{
		"match (a:Person {name:x}) create (a)-[:KNOWS]->(:City)": "MATCH Person CREATE KNOWS City",
		"CALL db.labels()": "CALL db.labels",
		"CALL { MATCH (n:A) SET n.create = $delete }": "CALL MATCH A SET",
		"RETURN 'MATCH (:Secret)'":                    "RETURN",
		"SHOW DATABASES":                              "SHOW DATABASES",
	} {
		if got := shapeOf(statement).Summary(); got != want {
			t.Errorf("%s: %q, want %q", statement, got, want)
		}
	}
}

func TestLiteralsShareAFingerprint(t *testing.T) {
	var table Table
	table.Record(Execution{"db", "a", "RETURN 'x' IN [1, -2,3] // note", time.Millisecond, 1, false})
	table.Record(Execution{"db", "b", "RETURN\n  'y' IN [4]", 3 * time.Millisecond, 0, true})
	table.Record(Execution{"db", "hidden", "RETURN 'z' IN [5]", time.Hour, 1, false})
	table.Record(Execution{Database: "dropped", Statement: "RETURN 1"})
	table.Forget("dropped")
	got := table.List(func(_, user string) bool { return user != "hidden" })
	want := Stats{table.Shape("RETURN 0 IN [0]").Fingerprint(), "db", "RETURN ? IN [?]", 2, 1, 1, 4000, 3000}
	if len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestCostlyAndFrequentStatementsSurviveAFlood(t *testing.T) {
	var table Table
	table.Record(Execution{Statement: "RETURN costly", Took: time.Second})
	for i := range 10 * entriesMax {
		table.Record(Execution{Statement: fmt.Sprint("RETURN x", i), Took: time.Millisecond})
		table.Record(Execution{Statement: "RETURN frequent", Took: time.Nanosecond})
	}
	calls := map[string]int64{}
	for _, s := range table.List(func(_, _ string) bool { return true }) {
		calls[s.Statement] = s.Calls
	}
	if len(calls) > entriesMax || calls["RETURN costly"] != 1 || calls["RETURN frequent"] != 10*entriesMax {
		t.Errorf("%d entries, costly %d, frequent %d", len(calls), calls["RETURN costly"], calls["RETURN frequent"])
	}
}

func BenchmarkRecord(b *testing.B) {
	for name, distinct := range map[string]int{"parameters": 1, "literals": 10 * shapesMax} {
		b.Run(name, func(b *testing.B) {
			statements := make([]string, distinct)
			for i := range statements {
				statements[i] = fmt.Sprintf("MATCH (p:Person {id: %d}) RETURN p.name", i)
			}
			var table Table
			for i := 0; b.Loop(); i++ {
				table.Record(Execution{Database: "neo4j", User: "neo4j", Statement: statements[i%distinct]})
			}
		})
	}
}
