package session

import (
	"graticule/cypher/exec"
	"graticule/node/internal/admission"
	"graticule/node/internal/txn"
	"graticule/status"
)

// memoryRerunsMax bounds how often a statement starts over because others had taken the memory.
const memoryRerunsMax = 3

// runLocal admits a statement and starts it on this server's replica.
func (r *result) runLocal() (txn.Result, error) {
	t, s := r.tx, &r.statement
	s.Linearizable = s.Linearizable || t.confirmsAtStart()
	if s.Command() != nil || s.ServerScoped() { // operators must get through an overload
		return t.local.Run(*s)
	}
	if err := t.awaitChanges(s); err != nil {
		return nil, err
	}
	if t.session.trigger { // the statement that fired it may hold the last slot
		return t.local.Run(*s)
	}
	if err := r.admit(t.local.MayHoldLocks()); err != nil {
		return nil, err
	}
	return t.local.Run(*s)
}

// runComposite starts a statement on a composite database. Its outer scope is admitted here, and each fragment where
// it runs.
func (r *result) runComposite() (txn.Result, error) {
	t, s := r.tx, &r.statement
	if s.Cut().Whole == nil && s.Command() == nil && !s.ServerScoped() {
		if err := r.admit(t.composite.MayHoldLocks()); err != nil {
			return nil, err
		}
	}
	return t.composite.Run(*s)
}

// admit gives the statement its ticket, and waits if it is known to be heavy.
func (r *result) admit(holdsLocks bool) error {
	t, s := r.tx, &r.statement
	r.ticket = admission.Ticket{}
	s.Scheduler = &r.ticket
	err := r.ticket.Admit(t.scope.Context, &t.session.m.Admission, admission.Request{
		Database: t.Database(), Text: s.Text, Observer: &t.record, Alone: r.memoryReruns > 0,
		HoldsLocks: holdsLocks, TakesLocks: s.Updates() || s.Batches(),
	})
	if err == nil && r.ticket.Heavy() { // the database may have been dropped meanwhile
		err = t.usable()
	}
	return err
}

// crowdedOut reports whether a statement failed for lack of the memory that others hold, and has had no effect.
func (r *result) crowdedOut(err error) bool {
	t, s := r.tx, &r.statement
	if err == nil || s.Scheduler == nil || r.fetched || r.finished || r.memoryReruns == memoryRerunsMax || !exec.SharedMemoryShort(err) {
		return false
	}
	repeatable := t.local != nil && !s.Batches() && len(s.Calls()) == 0 && len(s.Shown()) == 0 &&
		(t.scope.Mode == txn.AutoCommit || !t.local.MayHoldLocks())
	sent := r.rows != nil && r.buffered == nil && r.rows.Rows() > 0
	return repeatable && !sent && r.ticket.Crowded()
}

// rerunAlone starts a statement that was crowded out again, once it has the memory to itself. It returns err if that is
// another error.
func (r *result) rerunAlone(err error) error {
	t := r.tx
	for r.crowdedOut(err) {
		if r.rows != nil {
			r.rows.Close()
		}
		if t.scope.Mode == txn.AutoCommit {
			t.local.Rollback(nil)
			t.scope.Memory.Close()
			t.local = txn.NewLocal(&t.scope, &t.hosted.Database)
		}
		r.ticket.Release(false)
		r.memoryReruns++
		err = r.started(r.runLocal())
	}
	return err
}

// enter counts a transaction against the limit of its database on this server.
func (h *hosted) enter(limit int) error {
	if open := h.open.Add(1); limit > 0 && open > int64(limit) {
		h.open.Add(-1)
		return status.New("Neo.TransientError.Transaction.MaximumTransactionLimitReached", "51N68",
			"Unable to start new transaction since the limit of %d concurrent transactions of this database is reached. "+
				"See setting db.transaction.concurrent.maximum.", limit)
	}
	return nil
}
