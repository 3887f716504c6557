package sim

import (
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

var _ = addClient("auto-commit", clientKind{weight: 3, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	o, parameters := c.write(db, "auto-commit "+where)
	r, err := autoCommit(d, writing(db), readAndAppend, parameters)
	c.w.finish(o, outcomeOf(err), lists(r))
}})

// Statements without rows may share a commit with others.
var _ = addClient("blind", clientKind{weight: 3, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	o, parameters := c.write(db, "blind "+where)
	_, err := autoCommit(d, writing(db), appendBlindly, parameters)
	c.w.finish(o, outcomeOf(err), nil)
}})

// The client thinks between its read and its write, at times past its timeout.
var _ = addClient("explicit", clientKind{weight: 3, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	o, parameters := c.write(db, "explicit "+where)
	timeout := pick(c.random, []time.Duration{time.Minute, time.Minute, 300 * time.Millisecond})
	t := begin(d, writing(db), neo4j.WithTxTimeout(timeout))
	defer t.close()
	r := t.run(readOther, parameters)
	time.Sleep(time.Duration(c.random.Int64N(int64(300 * time.Millisecond))))
	t.run(appendBlindly, parameters)
	c.w.finish(o, outcomeOf(t.commit()), lists(r))
}})

const appendInBatches = `UNWIND $writes AS w
	CALL (w) { MATCH (k:Key {id: w.key}) SET k.list = k.list + w.id CREATE (:Write {id: w.id}) } IN TRANSACTIONS OF 1 ROW`

// After an error, earlier batches may have committed.
var _ = addClient("batches", clientKind{weight: 1, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	first, a := c.write(db, "first batch "+where)
	second, b := c.write(db, "second batch "+where)
	_, err := autoCommit(d, writing(db), appendInBatches, map[string]any{"writes": []any{a, b}})
	c.w.finish(second, outcomeOf(err), nil)
	if err == nil {
		c.w.finish(first, acknowledged, nil)
	} else {
		c.w.finish(first, unknown, nil)
	}
}})
