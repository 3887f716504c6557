package node_test

import (
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

func TestCompositeStatementsKeepToLimits(t *testing.T) {
	s := startShop(t, func(_ int, cfg *node.Config) { cfg.Memory.Transaction = 4 << 20 })

	t.Run("only values that may be stored in its region spill", func(t *testing.T) {
		const sorted = " UNWIND range(1, 30000) AS i RETURN i } WITH i, range(i, i + 9) + 'x' AS l ORDER BY -i RETURN count(l)"
		s.expect(t, s.session(neo4j.SessionConfig{}),
			"CALL () { USE shop.ap"+sorted, "[[30000]]",
			"CALL () { USE shop.eu"+sorted, "MemoryPoolOutOfMemoryError",
			"CALL () { USE graph.byName($eu)"+sorted, "MemoryPoolOutOfMemoryError")
	})

	t.Run("a stopped composite rolls its transactions back", func(t *testing.T) {
		session := s.session(neo4j.SessionConfig{})
		tx, err := session.BeginTransaction(t.Context())
		if err == nil {
			_, err = tx.Run(t.Context(), "USE shop.eu CREATE (:Late)", nil)
		}
		if err != nil {
			t.Fatal(err)
		}
		s.admin("STOP DATABASE shop WAIT")
		if got := printedOutcome(nil, tx.Commit(t.Context())); !strings.HasPrefix(got, "DatabaseUnavailable") {
			t.Errorf("commit: %s", got)
		}
		s.admin("START DATABASE shop WAIT")
		s.expect(t, session, "USE shop.eu MATCH (n:Late) RETURN count(n)", "[[0]]")
		s.expect(t, s.session(neo4j.SessionConfig{DatabaseName: "system"}),
			"CALL dbms.recreateDatabase('shop')", "InvalidTargetDatabaseError 42N06")
	})

	t.Run("heavy ones take turns", func(t *testing.T) {
		const endless = "CALL () { USE shop.ap RETURN 1000000 AS n } UNWIND range(1, n) AS a UNWIND range(1, n) AS b " +
			"WITH a WHERE a + b < 0 RETURN a"
		d := s.driver("bolt", s.members[0])
		var clients sync.WaitGroup
		for range runtime.GOMAXPROCS(0) + 2 {
			clients.Go(func() { s.outcome(d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "shop"}), endless) })
		}
		listed := func(condition string) (ids []any) {
			for _, row := range s.run(d, "SHOW TRANSACTIONS YIELD * WHERE database = 'shop' AND "+condition+" RETURN transactionId", nil) {
				ids = append(ids, row[0])
			}
			return ids
		}
		eventually(t, time.Minute, "all have begun, and one waits", func() bool {
			return len(listed("true")) == runtime.GOMAXPROCS(0)+2 && len(listed("status = 'Queued'")) > 0
		})
		s.expect(t, s.session(neo4j.SessionConfig{}), eachShard+"RETURN 1 AS x } RETURN sum(x)", "[[3]]")
		s.run(d, "TERMINATE TRANSACTIONS $ids", map[string]any{"ids": listed("true")})
		clients.Wait()
	})
}
