package sim

import (
	"slices"
	"strings"
	"time"
)

// A consumer of changes asks another server at each poll. Its copy must equal the snapshot of every poll.
var _ = addFeature("capture", feature{percent: 25, setUp: func(w *world) {
	db := w.database(w.main, 0)
	db.site.require("ALTER DATABASE "+db.name+" SET OPTION txLogEnrichment 'FULL'", nil)
	w.clients.Go(func() {
		c := consumer{db: db}
		for w.rest(700*time.Millisecond) && !db.retired.Load() {
			c.poll()
		}
	})
}})

type consumer struct {
	db     *database
	cursor string // "" before the first snapshot
	copied []int64
}

func (c *consumer) poll() {
	m := c.db.site.next()
	t := begin(m.driver, reading(c.db))
	defer t.close()
	now := t.run("CALL db.cdc.current() YIELD id RETURN id, COLLECT { MATCH (w:Write) RETURN w.id ORDER BY w.id } AS writes", nil)
	var changes result
	if c.cursor != "" {
		changes = t.run(`CALL db.cdc.query($cursor, [{select: 'n', labels: ['Write']}]) YIELD event
			RETURN event.state.after.properties.id AS id`, map[string]any{"cursor": c.cursor})
	}
	if failure := code(t.err); strings.HasSuffix(failure, ".InvalidIdentifier") || strings.HasSuffix(failure, ".FutureIdentifier") {
		c.cursor = "" // the database was replaced
	}
	if t.commit() != nil {
		return
	}
	snapshot := integers(now.rows[0]["writes"])
	for _, row := range changes.rows {
		c.copied = append(c.copied, row["id"].(int64))
	}
	if slices.Sort(c.copied); c.cursor != "" && !slices.Equal(c.copied, snapshot) {
		c.db.w.fail("changes", "the changes of %v at %s lead to %v, and its snapshot has %v", c.db, m.name, c.copied, snapshot)
	}
	c.cursor, c.copied = now.rows[0]["id"].(string), snapshot
}
