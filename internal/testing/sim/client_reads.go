package sim

import "slices"

func (c *client) finishRead(o *operation, r result, err error) map[int][]int64 {
	var state map[int][]int64
	// A secondary that has crashed may be back at the state before the first commit, until it has caught up.
	if err == nil && (!o.weak || !beforeFill(r)) {
		state = o.db.state(r)
	}
	c.w.finish(o, outcomeOf(err), state)
	return state
}

func beforeFill(r result) bool {
	return len(r.rows[0]["lists"].([]any)) == 0 && len(integers(r.rows[0]["writes"])) == 0
}

func (c *client) weakRead(db *database, how string) *operation {
	o := c.w.history.call(db, how)
	c.w.history.mu.Lock()
	defer c.w.history.mu.Unlock()
	o.weak = true
	return o
}

var _ = addClient("weak read", clientKind{weight: 2, run: func(c *client, db *database) {
	d, where := c.driver()
	o := c.weakRead(db, "read "+where)
	r, err := autoCommit(d, reading(db), readAll, nil)
	c.finishRead(o, r, err)
}})

var _ = addClient("leader read", clientKind{weight: 1, writes: true, run: func(c *client, db *database) {
	o := c.w.history.call(db, "leader read")
	r, err := autoCommit(c.routed, writing(db), readAll, nil)
	c.finishRead(o, r, err)
}})

var _ = addClient("fresh read", clientKind{weight: 1, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	o := c.w.history.call(db, "read with maxStaleness 0 "+where)
	r, err := autoCommit(d, reading(db), readAll, nil, linearizable())
	c.finishRead(o, r, err)
}})

// An update that changes nothing must not have missed its data, at whichever server.
var _ = addClient("idle update", clientKind{weight: 1, writes: true, run: func(c *client, db *database) {
	const idle = "FOREACH (none IN [] | CREATE (:Write)) " + readAll
	d, where := c.driver()
	o := c.w.history.call(db, "update without a change "+where)
	if c.random.IntN(2) == 0 {
		r, err := autoCommit(d, writing(db), idle, nil)
		c.finishRead(o, r, err)
		return
	}
	t := begin(d, writing(db))
	defer t.close()
	r := t.run(idle, nil)
	c.finishRead(o, r, t.commit())
}})

// A read with the bookmark of a write sees it, at any server.
var _ = addClient("own write", clientKind{weight: 2, writes: true, run: func(c *client, db *database) {
	d, where := c.driver()
	write, parameters := c.write(db, "before a read "+where)
	t := begin(d, writing(db))
	t.run(appendBlindly, parameters)
	err := t.commit()
	config := reading(db)
	config.Bookmarks = t.session.LastBookmarks()
	t.close()
	if c.w.finish(write, outcomeOf(err), nil); err != nil {
		return
	}
	d, where = c.driver()
	o := c.weakRead(db, "read with a bookmark "+where)
	r, err := autoCommit(d, config, readAll, nil)
	state := c.finishRead(o, r, err)
	if err == nil && !slices.Contains(state[write.key], write.id) && db.inOnePeriod(write, o) {
		c.w.fail("stale-read", "%v lacks the write %v, whose bookmark it had", o, write)
	}
}})

func (db *database) inOnePeriod(a, b *operation) bool {
	db.w.history.mu.Lock()
	defer db.w.history.mu.Unlock()
	return slices.ContainsFunc(db.periods, func(p period) bool { return p.holds(a) && p.holds(b) })
}
