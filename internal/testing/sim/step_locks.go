package sim

import (
	"sync"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const (
	silence   = 10 * time.Second // after which the silent client's transaction ends
	lockBound = 2 * time.Second  // from then to the waiter's answer; it includes a commit between regions
	increment = "MATCH (l:Lock {id: $id}) SET l.n = l.n + 1"
)

// A client takes a lock and falls silent. That holds up only the writers of the same node, and only until its
// transaction times out or is terminated.
var _ = addStep("silent-client", step{
	weight: 3, args: choices{"db": anyDatabase, "server": anyServer, "end": "timeout terminate"},
	run: onDatabase(func(w *world, db *database, a args) {
		if w.settle(); db.retired.Load() {
			return
		}
		m, name := db.site.server(a["server"]), w.unique("lock")
		held, free := map[string]any{"id": name}, map[string]any{"id": name + "-free"}
		if _, err := m.run(db.name, "CREATE (:Lock {id: $id, n: 0}), (:Lock {id: $id + '-free', n: 0})", held); err != nil {
			return
		}
		timeout := map[string]time.Duration{"timeout": silence, "terminate": time.Hour}[a["end"]]
		ends := time.Now().Add(silence)
		t := begin(m.driver, writing(db), neo4j.WithTxTimeout(timeout), neo4j.WithTxMetadata(held))
		defer t.close()
		if t.run(increment, held); t.err != nil {
			return
		}
		waiter := make(chan error, 1)
		go func() { _, err := m.run(db.name, increment, held); waiter <- err }()
		time.Sleep(time.Second)

		var others sync.WaitGroup
		for range 6 {
			others.Go(func() { _, _ = m.run(db.name, increment, free) }) // only their time counts
		}
		done := make(chan struct{})
		go func() { others.Wait(); close(done) }()
		select {
		case <-done:
		case <-time.After(time.Until(ends) - time.Second):
			w.fail("unrelated-writes-stall", "updates of another node of %v wait for a silent client at %s", db, m.name)
		}

		time.Sleep(time.Until(ends))
		if a["end"] == "terminate" {
			_, err := m.run("system", "SHOW TRANSACTIONS YIELD transactionId AS id, metaData WHERE metaData.id = $id "+
				"TERMINATE TRANSACTIONS id YIELD message RETURN message", held)
			w.must(err)
		}
		select {
		case <-waiter:
		case <-time.After(lockBound):
			w.fail("lock-kept", "a transaction on %v at %s keeps its lock after its %s", db, m.name, a["end"])
		}
	}),
})
