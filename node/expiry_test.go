package node_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const lockHome = "MATCH (h:Home) SET h.by = 'silent'"

// silentClients lock the node of the database here and then send nothing. Each returns its next request.
func (s *twoShards) silentClients() map[string]func(timeout time.Duration) (resume func() error) {
	ctx := s.t.Context()
	bolt := func(d neo4j.DriverWithContext, database, query string, explicit bool) func(time.Duration) func() error {
		return func(timeout time.Duration) func() error {
			session := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database, FetchSize: 1})
			s.t.Cleanup(func() { _ = session.Close(ctx) })
			config := []func(*neo4j.TransactionConfig){neo4j.WithTxTimeout(timeout), neo4j.WithTxMetadata(txMetadata{"silent": true})}
			if !explicit {
				r, err := session.Run(ctx, query+" WITH 1 AS x UNWIND range(1, 9) AS i RETURN i", nil, config...)
				if err == nil && !r.Next(ctx) {
					err = r.Err()
				}
				return func() error {
					if err == nil {
						_, err = r.Collect(ctx)
					}
					return err
				}
			}
			tx, err := session.BeginTransaction(ctx, config...)
			if err != nil {
				s.t.Fatal(err)
			}
			r, err := tx.Run(ctx, query, nil)
			if err == nil {
				_, err = r.Collect(ctx)
			}
			return func() error {
				if err == nil {
					err = tx.Commit(ctx)
				}
				return err
			}
		}
	}
	fragment := "CALL () { USE shop.here " + lockHome + " }"
	return map[string]func(time.Duration) func() error{
		"explicit":             bolt(s.host, "here", lockHome, true),
		"auto-commit":          bolt(s.host, "here", lockHome, false),
		"routed":               bolt(s.gateway, "here", lockHome, true),
		"routed auto-commit":   bolt(s.gateway, "here", lockHome, false),
		"composite":            bolt(s.host, "shop", "USE shop.here "+lockHome, true),
		"fragment":             bolt(s.gateway, "shop", fragment, true),
		"fragment auto-commit": bolt(s.host, "shop", fragment, false),
		"HTTP": func(timeout time.Duration) func() error {
			answer, err := s.post("/db/here/query/v2/tx", txMetadata{
				"statement": lockHome, "txMetadata": txMetadata{"silent": true}, "maxExecutionTime": int(timeout.Seconds()),
			})
			if err != nil {
				s.t.Fatal(err)
			}
			return func() error {
				_, err := s.post(fmt.Sprint("/db/here/query/v2/tx/", answer["transaction"].(map[string]any)["id"], "/commit"), txMetadata{})
				return err
			}
		},
	}
}

func TestSilentClientsLoseTheirLocks(t *testing.T) {
	if simulated(t, TestSilentClientsLoseTheirLocks) {
		return
	}
	s := startTwoShards(t)
	// The next writer would wait for a minute if the lock stayed.
	next := func(name string, resume func() error, want string) {
		_, err := neo4j.ExecuteQuery(t.Context(), s.host, "MATCH (h:Home) SET h.by = 'next'", nil, neo4j.EagerResultTransformer,
			neo4j.ExecuteQueryWithDatabase("here"), neo4j.ExecuteQueryWithTransactionConfig(neo4j.WithTxTimeout(time.Minute)))
		if err != nil {
			t.Fatalf("%s: the next writer gets %v", name, err)
		}
		if err := resume(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the silent client gets %v, want %s", name, err, want)
		}
		wantPrinted(t, name, s.on("here", "MATCH (h:Home) RETURN h.by"), "[[next]]")
	}
	for name, lock := range s.silentClients() {
		next(name, lock(time.Second), "TransactionTimedOut")
		resume, d := lock(time.Hour), s.host
		if strings.HasPrefix(name, "routed") || name == "fragment" {
			d = s.gateway
		}
		database := "here"
		if name == "composite" || strings.HasPrefix(name, "fragment") {
			database = "shop"
		}
		s.run(d, "SHOW TRANSACTIONS YIELD transactionId AS id, metaData, database WHERE metaData.silent AND database = $database "+
			"TERMINATE TRANSACTIONS id YIELD message RETURN message", txMetadata{"database": database})
		next(name, resume, "Terminated")
	}
}

func TestReadOnlyIsAFence(t *testing.T) {
	if simulated(t, TestReadOnlyIsAFence) {
		return
	}
	s := startTwoShards(t)
	for name, lock := range s.silentClients() {
		resume := lock(time.Hour)
		if _, err := s.send(s.gateway, "system", "ALTER DATABASE here SET ACCESS READ ONLY", name == "routed", nil); err != nil {
			t.Fatal(err)
		}
		if err := resume(); err == nil || !strings.Contains(err.Error(), "WriteOnReadOnlyAccessDatabase") {
			t.Errorf("%s: a commit behind the fence gets %v", name, err)
		}
		wantPrinted(t, name, s.on("here", "MATCH (h:Home) RETURN h.by"), "[[<nil>]]")
		s.on("system", "ALTER DATABASE here SET ACCESS READ WRITE WAIT")
		s.on("here", "CREATE (:Open)")
		s.run(s.gateway, "RETURN 1", nil, neo4j.ExecuteQueryWithBookmarkManager(s.host.ExecuteQueryBookmarkManager()))
	}
}

// An update that waited for a lock commits before its first row, and a later timeout or termination cannot undo that.
func TestACommittedUpdateOutlastsItsTermination(t *testing.T) {
	if simulated(t, TestACommittedUpdateOutlastsItsTermination) {
		return
	}
	s, ctx := startTwoShards(t), t.Context()
	const update = "MATCH (h:Home) SET h.n = coalesce(h.n, 0) + 1 WITH h UNWIND range(1, 9) AS i RETURN i"
	const listed = "SHOW TRANSACTIONS YIELD transactionId AS id, metaData, database WHERE metaData.late AND database = $database "
	for i, way := range []struct {
		driver          neo4j.DriverWithContext
		database, query string
	}{
		{s.gateway, "here", update},
		{s.host, "shop", "USE shop.here " + update},
		{s.gateway, "shop", "USE shop.here " + update},
	} {
		release := s.silentClients()["explicit"](time.Hour)
		session := way.driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: way.database, FetchSize: 1})
		var result neo4j.ResultWithContext
		started := make(chan error, 1)
		go func() {
			var err error
			if result, err = session.Run(ctx, way.query, nil, neo4j.WithTxMetadata(txMetadata{"late": true})); err == nil {
				result.Next(ctx)
				err = result.Err()
			}
			started <- err
		}()
		eventually(t, time.Minute, "the update waits", func() bool {
			return len(s.run(s.host, "SHOW TRANSACTIONS YIELD status WHERE status STARTS WITH 'Blocked' RETURN status", nil)) > 0
		})
		if err := errors.Join(release(), <-started); err != nil {
			t.Fatal(err)
		}
		ended := s.run(way.driver, listed+"TERMINATE TRANSACTIONS id YIELD message RETURN message", txMetadata{"database": way.database})
		wantPrinted(t, "committed", s.on("here", "MATCH (h:Home) RETURN h.n"), fmt.Sprintf("[[%d]]", i+1))
		if rest, err := result.Collect(ctx); err != nil || len(rest) != 8 || len(ended) == 0 {
			t.Errorf("way %d: after %v, %d more rows and %v", i, ended, len(rest), err)
		}
		_ = session.Close(ctx)
	}
}
