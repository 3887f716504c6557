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
		changes = t.run(`CALL db.cdc.query($cursor, [{select: 'n', labels: ['Write']}]) YIELD id, event
			RETURN id AS cursor, event.state.after.properties.id AS id`, map[string]any{"cursor": c.cursor})
	}
	if failure := code(t.err); strings.HasSuffix(failure, ".InvalidIdentifier") || strings.HasSuffix(failure, ".FutureIdentifier") {
		c.cursor = "" // the database was replaced
	}
	if t.commit() != nil {
		return
	}
	snapshot, cursor := integers(now.rows[0]["writes"]), now.rows[0]["id"].(string)
	if c.cursor == "" {
		c.copied = snapshot
	}
	for _, row := range changes.rows {
		cursor, c.copied = row["cursor"].(string), append(c.copied, row["id"].(int64))
	}
	slices.Sort(c.copied)
	// A replica that was behind the cursor answers from a state that is newer than its snapshot.
	ahead := len(changes.rows) > 0 && !slices.Contains(snapshot, changes.rows[len(changes.rows)-1]["id"].(int64))
	lacks := slices.ContainsFunc(snapshot, func(id int64) bool { return !slices.Contains(c.copied, id) })
	repeats := len(slices.Compact(slices.Clone(c.copied))) != len(c.copied)
	if lacks || repeats || !ahead && len(c.copied) != len(snapshot) {
		c.db.w.fail("changes", "the changes of %v at %s lead to %v, and its snapshot has %v", c.db, m.name, c.copied, snapshot)
	}
	c.cursor = cursor
}
