package sim

import (
	"fmt"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// A write with an idempotency key is sent twice, whatever the first answer was.
var _ = addClient("idempotent", clientKind{weight: 1, writes: true, run: func(c *client, db *database) {
	statement, how := appendBlindly, "with a key"
	if c.w.has("keyed-batches") && c.random.IntN(2) == 0 {
		statement, how = appendInBatches, "in batches with a key"
	}
	o, parameters := c.write(db, how)
	c.w.history.mu.Lock()
	o.repeatable = true
	c.w.history.mu.Unlock()
	parameters["writes"] = []any{map[string]any{"key": o.key, "id": o.id}}
	key := neo4j.WithTxMetadata(map[string]any{"idempotencyKey": fmt.Sprint("write ", o.id)})
	overall := refused
	for range 2 {
		d, _ := c.driver()
		_, err := autoCommit(d, writing(db), statement, parameters, key)
		if outcome := outcomeOf(err); outcome != refused && overall != acknowledged {
			overall = outcome
		}
	}
	c.w.finish(o, overall, nil)
}})

var _ = addFeature("keyed-batches", feature{percent: 15})
