package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestAutoCommitUpdates(t *testing.T) {
	s := startWith(t, "graticule.temporary_files.max=8m")
	s.await("MERGE (:Locked)", "[]")

	// More rows than stay in memory arrive in order; more than fit on disk leave nothing behind.
	var want []any
	for i := range 120_000 {
		want = append(want, i, true, true)
	}
	s.expect("CREATE (:Z) WITH 1 AS one UNWIND range(0, 119999) AS i RETURN i, true AS a, true AS b", fmt.Sprint(want))
	s.expect("CREATE (:Z) WITH 1 AS one UNWIND range(1, 100000) AS i RETURN range(i, i + 999)", "temporary_files.max")
	s.expect("MATCH (z:Z) RETURN count(z)", "[1]")

	// A fault in the input of an open batch is the client's error.
	_, err := neo4j.ExecuteQuery(t.Context(), s.driver, "CALL apoc.import.json($data)",
		map[string]any{"data": []byte(`{"type":"node"} ?`)}, neo4j.EagerResultTransformer)
	if !strings.Contains(fmt.Sprint(err), "ProcedureCallFailed") {
		t.Errorf("a damaged import gives %v", err)
	}

	const write = "MATCH (n:Locked) SET n.a = 1"
	tx, err := s.driver.NewSession(t.Context(), neo4j.SessionConfig{}).BeginTransaction(t.Context())
	noError(t, err)
	_, err = tx.Run(t.Context(), write, nil)
	noError(t, err)
	awaitText(t, "LockClientStopped", func() string { return s.answer(write, neo4j.WithTxTimeout(200*time.Millisecond)) })
	noError(t, tx.Rollback(t.Context()))
}
