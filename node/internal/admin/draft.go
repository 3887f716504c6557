package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// Draft is what a transaction has done to the system database: commands that take
// effect together when it commits, and that only the transaction sees until then. It is
// thought out on one state of the catalog, and anew on a later one when others have
// changed it meanwhile. The zero value is ready.
type Draft struct {
	steps   []*step
	command catalog.Command // of all steps
	before  *catalog.State
	basis   uint64         // position of that state
	state   *catalog.State // after the command
}

// step is one command of a client. It may be thought out several times.
type step struct {
	think func(*administration) (outcome, error)
	out   outcome
	told  bool // the client has seen the outcome

	spreads bool // its commit waits until all live servers have it

	// What takes long is done once.
	hash   string            // of the password it sets
	seeded *catalog.Database // whose seed is fetched
	source string            // id of the database that the seed is a copy of
	expiry time.Time         // after which that database may take commits again; zero without one

	renew func(context.Context) error // of the holds on the source; nil without any

	resume func() // ends the pause of a database's commits; nil without one, and once the command may have been sent

	archiving archiving
}

// expired tells whether the step has to be thought out again although the catalog is the same.
func (s *step) expired() bool { return !s.expiry.IsZero() && time.Now().After(s.expiry) }

func (s *step) abandon() {
	if s.resume != nil {
		s.resume()
		s.resume = nil
	}
}

// Abandon lets the databases commit again that were paused for commands which will never be sent. d may be nil.
func (d *Draft) Abandon() {
	if d != nil {
		for _, s := range d.steps {
			s.abandon()
		}
	}
}

// administration is the attempt to carry out one command on what the catalog
// holds now.
type administration struct {
	*commander
	ctx     context.Context
	step    *step
	params  *graph.Map
	version int // of the command's language
	state   *catalog.State
	command catalog.Command // that makes the changes
}

// How often commands that were thought out on an old state are thought out again.
const (
	rethinkMax   = 100
	rethinkPause = 20 * time.Millisecond
)

// draftMax bounds the bytes of what a transaction changes: they are one question to
// the leader, in a longer form.
const draftMax = peer.CallMax / 2

// carryOut thinks a command out. Its changes are made at once or, in an explicit
// transaction, with the commit.
func (c *commander) carryOut(ctx context.Context, think func(*administration) (outcome, error)) (outcome, error) {
	if err := c.t.MayChangeCatalog(); err != nil {
		return outcome{}, err
	}
	c.n.System.CatchUp(ctx)
	d, s := c.t.Draft(), &step{think: think}
	if d == nil {
		d = &Draft{}
	}
	err := d.renew(ctx, c)
	if err == nil {
		err = d.add(ctx, c, s)
	}
	if err == nil && c.t.Draft() == nil {
		err = d.commit(ctx, c)
	}
	if err != nil {
		s.abandon()
		return outcome{}, adminFailure(err)
	}
	s.told = true
	c.t.DisableReplay() // what would run again must not be done twice
	return s.out, nil
}

// add does one more step on the state at hand.
func (d *Draft) add(ctx context.Context, c *commander, s *step) error {
	a := &administration{commander: c, ctx: ctx, step: s, state: d.state}
	out, err := s.think(a)
	if err != nil {
		return err
	}
	next := d.state
	if !a.command.IsZero() {
		if next, err = next.After(a.command, time.Now()); err != nil {
			return err
		}
	}
	if err := mayExport(c.t.Grants(), d.state, next); err != nil {
		return err
	}
	switch {
	case !s.told:
		err = c.t.TakeMemory(int64(len(a.command.Encode())))
	case !out.same(s.out):
		err = failure.ErrSeenOtherwise
	}
	if err != nil {
		return err
	}
	d.steps, d.command, d.state, s.out = append(d.steps, s), d.command.Then(a.command), next, out
	return nil
}

// renew does the steps on the newest state, unless nobody has changed it since they
// were done.
func (d *Draft) renew(ctx context.Context, c *commander) error {
	state, position := c.n.Catalog.Basis()
	if len(d.steps) > 0 && state == d.before && !slices.ContainsFunc(d.steps, (*step).expired) {
		return nil
	}
	again := Draft{before: state, basis: position, state: state}
	for _, s := range d.steps {
		if err := again.add(ctx, c, s); err != nil && s.told {
			return status.New(status.Outdated, "50N42", "Another administration command has changed what this transaction is about; nothing was done. Run it again.")
		} else if err != nil {
			return err
		}
	}
	*d = again
	return nil
}

// commit makes the changes of all steps at once, and begins anew.
func (d *Draft) commit(ctx context.Context, c *commander) error {
	if len(d.steps) == 0 {
		return nil
	}
	for range rethinkMax {
		err := d.renew(ctx, c)
		if err == nil {
			err = d.propose(ctx, c.n, c.t)
		}
		if err == nil {
			err = cmp.Or(d.enforceCapture(ctx, c.n), d.enforceReadOnly(ctx, c.n))
			*d = Draft{}
			return err
		}
		if !errors.Is(err, catalog.ErrChanged) {
			return err
		}
		if !local.Sleep(ctx, rethinkPause) {
			return context.Cause(ctx)
		}
	}
	return catalog.ErrChanged
}

// propose sends the changes to the leader, if there are any, and notes how far the
// bookmark of the transaction must go.
func (d *Draft) propose(ctx context.Context, n *Service, t Caller) error {
	t.SetSystemPosition(n.Catalog.Applied())
	if d.command.IsZero() {
		return nil
	}
	c := d.command
	c.Basis = d.basis
	if d.before.Level() >= replication.Level2 {
		for _, m := range d.state.MovesSince(d.before) {
			c.Events = append(c.Events, d.state.MoveEvent(m, "a command of "+cmp.Or(t.Actor(), "an operator"), time.Now().UnixNano()))
		}
	}
	if size := len(c.Encode()); size > draftMax {
		return status.New(status.TransactionOutOfMemory, "51N71", "The administration commands of the transaction take %d MiB, more than the limit of %d MiB. Commit them in parts.", size>>20, draftMax>>20)
	}
	for _, s := range d.steps {
		s.resume = nil
	}
	sending, stop := d.whileValid(context.WithoutCancel(ctx)) // it may be made whatever ends the transaction now
	defer stop()
	index, err := n.System.Submit(sending, c)
	if err != nil {
		return err
	}
	own, cancel := context.WithTimeout(ctx, local.OwnPatience)
	defer cancel()
	_ = n.Catalog.WaitApplied(own, index) // the change holds without it
	at := n.Catalog.Applied()
	at.Index = max(at.Index, index)
	t.SetSystemPosition(at)
	d.announceReplaced(ctx, n, index)
	return d.spread(ctx, n, index)
}

// whileValid returns a context that ends before the first hold of the steps does. A command that was sent later would
// delete the commits that the reopened replicas have acknowledged.
func (d *Draft) whileValid(ctx context.Context) (context.Context, context.CancelFunc) {
	var first time.Time
	for _, s := range d.steps {
		if !s.expiry.IsZero() && (first.IsZero() || s.expiry.Before(first)) {
			first = s.expiry
		}
	}
	if first.IsZero() {
		return ctx, func() {}
	}
	return context.WithDeadlineCause(ctx, first.Add(replica.HoldReserve), consensus.ErrNotLeader)
}

// view gives the catalog as the transaction sees it: with its own changes.
func (c *commander) view() *catalog.State {
	if d := c.t.Draft(); d != nil && len(d.steps) > 0 {
		return d.state
	}
	state, _ := c.n.Catalog.State()
	return state
}

// same tells whether a client was told the same.
func (o outcome) same(p outcome) bool {
	encoded := func(o outcome) (b []byte) {
		for _, row := range o.rows {
			b = peer.Encoding.Append(b, graph.List(row))
		}
		return b
	}
	return o.updates == p.updates && bytes.Equal(encoded(o), encoded(p))
}
