package sim

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"
)

// keys is how many lists a database has.
const keys = 3

type outcome int

const (
	unknown outcome = iota
	acknowledged
	refused
)

func (o outcome) String() string { return [...]string{"unknown", "acknowledged", "refused"}[o] }

// never is the tick of what has not happened.
const never = math.MaxInt64

// operation is one transaction.
type operation struct {
	id  int64 // what it appends; 0 for a read
	key int   // to which list
	db  *database
	how string

	weak       bool // a read that need not be linearizable
	repeatable bool // it has an idempotency key, so two histories may each commit it

	called, returned   int64 // ticks, which order all events of a run
	calledAt, returnAt time.Time
	outcome            outcome
	saw                map[int][]int64 // lists by key, before its own append
}

func (o *operation) String() string {
	return fmt.Sprintf("%d (%s on %s, %s to %s, %v)", o.id, o.how, o.db, o.calledAt.UTC().Format(logTime),
		o.returnAt.UTC().Format(logTime), o.outcome)
}

// history records the transactions on all databases. Its mutex also guards the model in each database.
type history struct {
	mu         sync.Mutex
	ticks      int64
	operations []*operation
	writes     map[int64]*operation
	previous   map[int64]int64 // in its list, for each id that was seen anywhere
}

func (h *history) tickLocked() int64 {
	h.ticks++
	return h.ticks
}

// call records that a read begins.
func (h *history) call(db *database, how string) *operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	o := &operation{db: db, how: how, called: h.tickLocked(), returned: never, calledAt: time.Now()}
	h.operations = append(h.operations, o)
	return o
}

// callWrite records that a write begins.
func (h *history) callWrite(db *database, how string, key int) *operation {
	o := h.call(db, how)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.writes == nil {
		h.writes = map[int64]*operation{}
	}
	o.id, o.key = int64(len(h.writes)+1), key
	h.writes[o.id] = o
	return o
}

// finish records the answer. The lists count only if the transaction succeeded.
func (w *world) finish(o *operation, outcome outcome, saw map[int][]int64) {
	if err := w.history.finish(o, outcome, saw); err != nil {
		w.fail("invented-data", "%v: %v", o, err)
	}
}

func (h *history) finish(o *operation, outcome outcome, saw map[int][]int64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	o.returned, o.returnAt, o.outcome = h.tickLocked(), time.Now(), outcome
	if outcome != acknowledged {
		return nil
	}
	if o.saw = saw; o.id != 0 && o.called > o.db.keepsFrom {
		o.db.keeps[o.id] = o
	}
	for key, list := range saw {
		if err := h.checkList(o.db, key, list); err != nil {
			return fmt.Errorf("list %d is %v: %w", key, list, err)
		}
	}
	for _, list := range saw {
		for _, id := range list {
			if err := h.writes[id].checkCauses(saw); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkList returns an error unless some history of the database can have had the list.
func (h *history) checkList(db *database, key int, list []int64) error {
	if h.previous == nil {
		h.previous = map[int64]int64{}
	}
	before := int64(0)
	for i, id := range list {
		write := h.writes[id]
		switch known, seen := h.previous[id]; {
		case write == nil || write.key != key:
			return fmt.Errorf("nobody appended %d to it", id)
		case !db.descendsFrom(write.db):
			return fmt.Errorf("it has the write %v, to another database", write)
		case slices.Contains(list[:i], id):
			return fmt.Errorf("the write %v was applied twice", write)
		case seen && known != before && !write.repeatable:
			return fmt.Errorf("the write %v followed %d when it was first seen", write, known)
		}
		h.previous[id], before = before, id
	}
	return nil
}

// checkCauses returns an error if a state has this write, and lacks what the write had read.
func (o *operation) checkCauses(state map[int][]int64) error {
	for key, read := range o.saw {
		if list, known := state[key]; known && !o.repeatable && !isPrefix(read, list) {
			return fmt.Errorf("it has the write %v, which read %v, beside list %d as %v", o, read, key, list)
		}
	}
	return nil
}

func isPrefix(short, long []int64) bool {
	return len(short) <= len(long) && slices.Equal(short, long[:len(short)])
}

// checkRefusals returns an error if a write took effect although its client was told otherwise.
func (h *history) checkRefusals() error {
	for _, id := range slices.Sorted(maps.Keys(h.previous)) {
		if h.writes[id].outcome == refused {
			return fmt.Errorf("the write %v took effect", h.writes[id])
		}
	}
	return nil
}

func (h *history) summary() string {
	counts := map[outcome]int{}
	for _, o := range h.writes {
		counts[o.outcome]++
	}
	return fmt.Sprintf("%d reads; writes: %v", len(h.operations)-len(h.writes), counts)
}
