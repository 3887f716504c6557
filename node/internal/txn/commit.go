package txn

import (
	"cmp"
	"context"
	"errors"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/status"
)

// IdempotencyKey names in a transaction's metadata the key under which it commits at most once.
const IdempotencyKey = "idempotencyKey"

// outcome is what a transaction has committed.
type outcome struct {
	committed bool
	position  replication.Position // zero if nothing was written
	duplicate bool                 // its idempotency key was committed before
}

// Commit implements Transaction.
func (t *Local) Commit() (err error) {
	switch {
	case t.outcome.committed:
	case t.update != nil:
		err = t.update.commit()
	case t.read.confirmation != nil:
		err = <-t.read.confirmation
	default:
		err = t.commitOrReplay()
	}
	t.outcome.committed = err == nil
	return err
}

// commitOrReplay commits, and replays the transaction for as long as the policy allows.
func (t *Local) commitOrReplay() error {
	for attempts := 1; ; attempts++ {
		err := t.commitAttempt(t.detached())
		if err == nil {
			return nil
		}
		if err := t.retry(err, nil, attempts); err != nil {
			return err
		}
	}
}

// detached returns a context with the transaction's trace that does not end with it. A commit on its way must not be
// abandoned, or its outcome would be unknown.
func (t *Local) detached() context.Context {
	if !t.Activity.Observed() {
		return context.Background()
	}
	return context.WithoutCancel(t.Context)
}

// commitAttempt has the leader validate and commit the current attempt.
func (t *Local) commitAttempt(ctx context.Context) error {
	t.firing = firing{}
	if !t.writable || !t.read.taken {
		return nil
	}
	if t.store == nil { // given up after a statement with inner transactions
		return t.confirmRead()
	}
	c, err := t.prepare(t.store, &t.firing)
	if err != nil {
		return status.InVersion(t.version, err)
	}
	if c == nil {
		return t.confirmRead()
	}
	c.Token = t.commitToken()
	t.contender.Claim(c)
	return t.Activity.Commit(ctx, func(ctx context.Context) error {
		applied, err := t.send(ctx, c)
		t.firing.sent(applied, err, t.idempotencyKey() != "")
		t.outcome.position, t.outcome.duplicate = applied.Position, applied.Duplicate
		if err == nil && t.read.atLeader {
			t.db.Replica.CountWrite(t.Client.Region())
		}
		return err
	})
}

// send commits c. It waits for the reservations of others for as long as the transaction may run.
func (t *Local) send(ctx context.Context, c *graphstore.Commit) (commit.Applied, error) {
	for describe := t.captures(); ; {
		if describe {
			if err := t.describe(c); err != nil {
				return commit.Applied{}, err
			}
		}
		applied, err := t.db.Replica.CommitTx(ctx, c)
		if describe = errors.Is(err, commit.ErrUndescribed) && !c.Described(); describe {
			continue
		}
		if !errors.Is(err, commit.ErrReserved) {
			return applied, err
		}
		if ended := context.Cause(t.Context); ended != nil {
			return applied, ended
		}
	}
}

func (t *Local) idempotencyKey() string { return t.Activity.MetadataText(IdempotencyKey) }

// Duplicate reports after Commit whether the idempotency key had been committed before.
func (t *Local) Duplicate() bool { return t.outcome.duplicate && t.idempotencyKey() != "" }

// commitToken returns the token under which the idempotency key is stored, or "".
func (t *Local) commitToken() string {
	key := t.idempotencyKey()
	if key == "" || t.db.Replica.FormatLevel() < replication.Level2 {
		return graphstore.PlainToken(key)
	}
	owner := ""
	if u := t.Grants.User; u != nil {
		owner = cmp.Or(u.ID, u.Name) // the id survives RENAME USER
	}
	return graphstore.ScopedToken(owner, key)
}

// AlreadyCommitted says that the rows and counters of a result are those of a run that was discarded.
func AlreadyCommitted() status.Notification {
	const text = "A transaction with this idempotencyKey was already committed, and is not applied again."
	return status.Notification{
		Code: "Neo.ClientNotification.Transaction.AlreadyCommitted", GQLStatus: "03N42", Severity: "INFORMATION",
		Category: "GENERIC", Title: "The transaction is a duplicate.", Description: text, StatusDescription: "info: " + text,
	}
}
