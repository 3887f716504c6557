package admission

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"graticule/status"
)

const (
	// QueueMax is how many statements of one database may wait to start.
	QueueMax = 1024

	timeSlice     = 500 * time.Millisecond // of work, after which a holder lets the next statement run
	leaseTimeout  = 50 * time.Millisecond  // without a checkpoint, after which a holder counts as blocked
	idleTimeout   = time.Second            // without a checkpoint, after which its memory is not expected back soon
	memoryTimeout = 5 * time.Second        // that the first statement of a queue waits for memory
)

// Controller hands out the slots and the memory of one server. Its exported fields are set before first use.
type Controller struct {
	Slots          int   // heavy statements that run at once
	Memory         int64 // bytes that they may claim together, half of what there is; 0 means no limit
	DatabaseMemory int64 // and those of one database

	costs costTable

	mu        sync.Mutex
	databases map[string]*database // with heavy statements
	running   []*Ticket
	started   []*Ticket // that have had a slot, and so have a claim
	claimed   int64
	waiting   int
	turns     uint64 // slots given out
	timer     *time.Timer
}

// database is the heavy statements of one database.
type database struct {
	queue            []*Ticket
	tickets, running int
	claimed          int64
	lastTurn         uint64
	shortSince       time.Duration // since when the next statement to start has lacked memory; 0 if it does not
}

// epoch makes monotonic times fit into an atomic integer.
var epoch = time.Now()

func now() time.Duration { return time.Since(epoch) }

// Waiting returns how many statements wait, by database.
func (c *Controller) Waiting() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	waiting := map[string]int{}
	for name, d := range c.databases {
		waiting[name] = len(d.queue)
	}
	return waiting
}

// join makes a ticket heavy.
func (c *Controller) join(t *Ticket) {
	if c.databases == nil {
		c.databases = map[string]*database{}
	}
	name := t.request.Database
	if c.databases[name] == nil {
		c.databases[name] = &database{}
	}
	t.database, t.state = c.databases[name], paused
	t.database.tickets++
}

// leave ends a heavy ticket.
func (c *Controller) leave(t *Ticket) {
	c.pause(t)
	c.claim(t, 0)
	if t.started {
		c.started = remove(c.started, t)
	}
	if t.database.tickets--; t.database.tickets == 0 {
		delete(c.databases, t.request.Database)
	}
	t.state = done
	c.schedule()
}

// enqueue lets a paused ticket wait: at the front to finish its time slice, otherwise at the back.
func (c *Controller) enqueue(t *Ticket) error {
	d, at := t.database, 0
	if !t.started && !t.background && len(d.queue) >= QueueMax {
		return status.New("Neo.TransientError.Transaction.MaximumTransactionLimitReached", "51N68",
			"The server is overloaded: %d heavy statements of database '%s' are waiting. Run the transaction again later.",
			len(d.queue), t.request.Database)
	}
	if !t.started || t.sliceUsed() {
		at = len(d.queue)
	}
	d.queue = slices.Insert(d.queue, at, t)
	t.state, t.granted = waiting, make(chan struct{})
	c.waiting++
	c.schedule()
	return nil
}

// pause takes a ticket out of its slot or its queue. It keeps its memory.
func (c *Controller) pause(t *Ticket) {
	d := t.database
	switch t.state {
	case running:
		c.running = remove(c.running, t)
		d.running--
	case waiting:
		if next := slices.IndexFunc(d.queue, func(t *Ticket) bool { return !t.started }); next >= 0 && d.queue[next] == t {
			d.shortSince = 0
		}
		d.queue = remove(d.queue, t)
		c.waiting--
	}
	t.state = paused
}

func remove(tickets []*Ticket, t *Ticket) []*Ticket {
	at := slices.Index(tickets, t)
	return slices.Delete(tickets, at, at+1)
}

// run gives a ticket a slot, whether one is free or not.
func (c *Controller) run(t *Ticket) {
	c.pause(t)
	if !t.started {
		c.claim(t, t.estimate)
		c.started = append(c.started, t)
	}
	if !t.started || t.sliceUsed() {
		t.sliceEnd = time.Duration(t.work.Load()) + timeSlice
	}
	t.state, t.started = running, true
	t.lastSeen.Store(int64(now()))
	c.running = append(c.running, t)
	c.turns++
	t.database.running++
	t.database.lastTurn = c.turns
}

func (c *Controller) claim(t *Ticket, bytes int64) {
	c.claimed += bytes - t.claim
	t.database.claimed += bytes - t.claim
	t.claim = bytes
}

// settle gives back what a statement was expected to need but has not taken. Its claim grows again if it does.
func (c *Controller) settle(t *Ticket) {
	if t.started && t.state == paused {
		t.estimate = min(t.estimate, t.peak.Load())
		c.claim(t, t.peak.Load())
	}
}

// schedule fills the free slots.
func (c *Controller) schedule() {
	for c.waiting > 0 && len(c.running) < c.Slots {
		t := c.next()
		if t == nil {
			break
		}
		c.run(t)
		close(t.granted)
	}
	if c.waiting > 0 && c.timer == nil {
		c.timer = time.AfterFunc(leaseTimeout/2, c.expireLeases)
	}
}

// next chooses among the waiting tickets: of the database with the fewest slots and the oldest turn, the first that has
// its memory or can get it. One that lacks the server's memory keeps all others from starting, or it would starve.
func (c *Controller) next() *Ticket {
	var order []*database
	for _, d := range c.databases {
		if len(d.queue) > 0 {
			order = append(order, d)
		}
	}
	slices.SortFunc(order, func(a, b *database) int {
		return cmp.Or(cmp.Compare(a.running, b.running), cmp.Compare(a.lastTurn, b.lastTurn))
	})
	serverShort := false
	for _, d := range order {
		blocked := serverShort
		for _, t := range d.queue {
			if t.started {
				return t
			}
			if blocked {
				continue
			}
			onServer, inDatabase := c.fits(t, nil), c.fits(t, d)
			d.shortSince = cmp.Or(d.shortSince, now())
			if onServer && inDatabase || now()-d.shortSince >= memoryTimeout {
				return t
			}
			blocked, serverShort = true, inDatabase
		}
	}
	return nil
}

// fits reports whether there is memory for t in a database or, if d is nil, on the server. Waiting for idle statements
// gains nothing, so if all others are idle, t may use the half that is otherwise held back.
func (c *Controller) fits(t *Ticket, d *database) bool {
	claimed, limit := c.claimed, c.Memory
	if d != nil {
		claimed, limit = d.claimed, c.DatabaseMemory
	}
	if limit == 0 || claimed == 0 || claimed+t.estimate <= limit {
		return true
	}
	active := func(other *Ticket) bool { return (d == nil || other.database == d) && !other.idle() }
	return !t.request.Alone && claimed+t.estimate <= 2*limit && !slices.ContainsFunc(c.started, active)
}

// expireLeases frees the slots, and later the unused claims, of statements that wait for a lock, a client or a file.
func (c *Controller) expireLeases() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timer = nil
	for _, t := range slices.Clone(c.running) {
		if now()-time.Duration(t.lastSeen.Load()) >= leaseTimeout {
			c.pause(t)
		}
	}
	for _, t := range c.started {
		if t.idle() {
			c.settle(t)
		}
	}
	c.schedule()
}
