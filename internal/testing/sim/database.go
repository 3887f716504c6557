package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"
)

// database is the model of one.
type database struct {
	w      *world
	site   *site
	name   string
	origin *database // of which it is a copy

	follows atomic.Pointer[database] // while it is a standby
	retired atomic.Bool              // clients and checks leave it alone

	// Owned by the goroutine of the steps.
	pair        *database // the other one of a source and its standby
	archive     string    // URI
	regions     []string  // allowed; none means all
	mayStall    bool      // a step has left it so that it may stay without a writer, if its status says why
	leftArchive bool      // its standby may have been left behind
	probes      int

	// Guarded by history.mu.
	periods   []period
	keeps     map[int64]*operation // writes that it must have
	keepsFrom int64                // writes that were called earlier may have gone to another history
	bans      map[int64]string     // writes that it must not have, and why
	loseAfter time.Time            // during a replacement: writes acknowledged later may be lost
}

func (db *database) String() string { return db.site.name + "/" + db.name }

// addDatabase adds a database to the model. Its first period begins when the world next settles.
func (w *world) addDatabase(s *site, name string) *database {
	return w.publish(&database{w: w, site: s, name: name, keeps: map[int64]*operation{}, bans: map[int64]string{}})
}

// derive adds a copy of source that must have the writes that were acknowledged before a time.
func (w *world) derive(source *database, s *site, name string, until time.Time) *database {
	return w.publish(&database{w: w, site: s, name: name, origin: source, keeps: source.kept(until), bans: map[int64]string{}})
}

func (w *world) publish(db *database) *database {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.databases = append(w.databases, db)
	return db
}

// live returns the databases of a site that are not retired, or those of all sites for nil.
func (w *world) live(s *site) []*database {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.databases), func(db *database) bool {
		return db.retired.Load() || s != nil && db.site != s
	})
}

// database returns the i-th live one that is no standby, counting in a circle; nil if there is none.
func (w *world) database(s *site, i int) *database {
	all := slices.DeleteFunc(w.live(s), func(db *database) bool { return db.follows.Load() != nil })
	if len(all) == 0 {
		return nil
	}
	return all[i%len(all)]
}

func (db *database) descendsFrom(other *database) bool {
	for d := db; d != nil; d = d.origin {
		if d == other || other.pairedWith(d) {
			return true
		}
	}
	return false
}

// pairedWith reports whether db began as the standby of other. Writes then flow in both directions, by turns.
func (db *database) pairedWith(other *database) bool {
	return db.origin == other && db.site.name == standbySite && db.site != other.site
}

// fill creates the lists of a new database.
func (db *database) fill() {
	err := within(convergence, func() error {
		_, err := db.run("UNWIND range(0, $last) AS id MERGE (k:Key {id: id}) ON CREATE SET k.list = []",
			map[string]any{"last": keys - 1})
		return err
	})
	if err != nil {
		db.w.fail("bootstrap", "%v takes no write: %v", db, err)
	}
}

// run runs a statement that is no part of the history, at any server.
func (db *database) run(statement string, parameters map[string]any, options ...txOption) (result, error) {
	return db.site.next().run(db.name, statement, parameters, options...)
}

// kept returns the writes that the database must have, as far as they were acknowledged before a time.
func (db *database) kept(before time.Time) map[int64]*operation {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	return db.keptLocked(before)
}

func (db *database) keptLocked(before time.Time) map[int64]*operation {
	if !db.loseAfter.IsZero() && db.loseAfter.Before(before) {
		before = db.loseAfter
	}
	kept := maps.Clone(db.keeps)
	maps.DeleteFunc(kept, func(_ int64, o *operation) bool { return !o.returnAt.Before(before) })
	return kept
}

// beginReplacement ends the period. From now until the world next settles, the database may lose the writes that are
// acknowledged after a time.
func (db *database) beginReplacement(loseAfter time.Time) {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	if db.inPeriodLocked() {
		db.periods[len(db.periods)-1].to = h.tickLocked()
	}
	if db.loseAfter.IsZero() || loseAfter.Before(db.loseAfter) {
		db.loseAfter = loseAfter
	}
}

// inherit replaces what the database must have.
func (db *database) inherit(keeps map[int64]*operation) {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	db.keeps, db.keepsFrom, db.loseAfter = keeps, never, time.Time{}
	clear(db.bans)
}

// ban notes that the database must not have the writes to source that were called in a stretch of time.
func (db *database) ban(source *database, from, to time.Time, why string) {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	for id, o := range h.writes {
		if o.db == source && o.calledAt.After(from) && o.returned != never && o.returnAt.Before(to) && o.outcome == acknowledged {
			db.bans[id] = why
		}
	}
}

func (db *database) inPeriodLocked() bool {
	return len(db.periods) > 0 && db.periods[len(db.periods)-1].to == never
}

// beginPeriod does nothing within one.
func (db *database) beginPeriod() {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	if !db.inPeriodLocked() {
		db.keeps = db.keptLocked(time.Now().Add(1))
		db.keepsFrom, db.loseAfter = h.tickLocked(), time.Time{}
		db.periods = append(db.periods, period{db.keepsFrom, never})
	}
}

const readAll = `RETURN COLLECT { MATCH (k:Key) RETURN k.list ORDER BY k.id } AS lists,
	COLLECT { MATCH (w:Write) RETURN w.id } AS writes`

// state returns the lists of a result of readAll, and fails if the transactions in it are not whole.
func (db *database) state(r result) map[int][]int64 {
	lists, listed := map[int][]int64{}, []int64(nil)
	for key, list := range r.rows[0]["lists"].([]any) {
		lists[key] = integers(list)
		listed = append(listed, lists[key]...)
	}
	nodes := integers(r.rows[0]["writes"])
	slices.Sort(listed)
	slices.Sort(nodes)
	if len(lists) != keys || !slices.Equal(listed, nodes) {
		db.w.fail("torn-transaction", "%v has the lists %v and the nodes %v", db, lists, nodes)
	}
	return lists
}

func integers(list any) []int64 {
	values, _ := list.([]any)
	out := make([]int64, len(values))
	for i, v := range values {
		out[i] = v.(int64)
	}
	return out
}

// verify reads the database, and fails if it lacks a write or has one too many.
func (db *database) verify() error {
	keeps := db.kept(time.Now())
	o := db.w.history.call(db, "verification")
	r, err := db.run(readAll, nil, linearizable())
	if err != nil {
		db.w.finish(o, unknown, nil)
		return err
	}
	state := db.state(r)
	db.w.finish(o, acknowledged, state)
	if err := db.compare(keeps, state); err != nil {
		db.w.fail("lost-or-extra-write", "%v: %v", db, err)
	}
	return nil
}

func (db *database) compare(keeps map[int64]*operation, state map[int][]int64) error {
	h := &db.w.history
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, list := range state {
		for _, id := range list {
			if delete(keeps, id); db.bans[id] != "" {
				return fmt.Errorf("it has the write %v, although %s", h.writes[id], db.bans[id])
			}
		}
	}
	if missing := slices.Sorted(maps.Keys(keeps)); len(missing) > 0 {
		return fmt.Errorf("it lacks %d acknowledged writes, the first being %v", len(missing), keeps[missing[0]])
	}
	return nil
}

// replica is a row of SHOW DATABASES.
type replica struct {
	server          *server // nil if it has left the site
	primary, writer bool
	status, message string
	id              string // of the database
}

func (db *database) replicas() (all []replica, _ error) {
	r, err := db.site.next().run("system", "SHOW DATABASE $name YIELD *", map[string]any{"name": db.name})
	if err == nil && len(r.rows) == 0 {
		err = errors.New("SHOW DATABASE has no row")
	}
	for _, row := range r.rows {
		one := replica{primary: row["role"] == "primary", writer: row["writer"] == true}
		one.status, _ = row["currentStatus"].(string)
		one.message, _ = row["statusMessage"].(string)
		one.id, _ = row["databaseID"].(string)
		for _, m := range db.site.servers() {
			if row["address"] == m.name+":7687" {
				one.server = m
			}
		}
		all = append(all, one)
	}
	return all, err
}

func count[T any](all []T, match func(T) bool) (n int) {
	for _, one := range all {
		if match(one) {
			n++
		}
	}
	return n
}

func isPrimary(r replica) bool { return r.primary }
