package cdc

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const (
	fetchSize       = 5000
	checkpointEvery = 10_000 // events within one poll
	retryPauseMax   = 5 * time.Second
	oncePatience    = time.Minute // of retries with --once
)

// follower prints the events of one database.
type follower struct {
	*options
	constituent // zero for an ordinary database
	driver      neo4j.DriverWithContext
	out         *output
	start       start
	removed     <-chan struct{} // closed when the constituent has left its composite

	position      string // of the last printed event; "" before begin
	inTransaction bool   // events were printed since the last end of a transaction
	progressDue   time.Time
	withJSON      bool // see eachExactRow

	line     []byte
	txID     any    // of the last event; nil in a snapshot
	metadata []byte // of that transaction, as JSON
}

// read runs work in one read transaction without a timeout. With fresh, it sees all commits acknowledged before the call.
func (f *follower) read(ctx context.Context, fresh bool, work func(neo4j.ExplicitTransaction) error) error {
	return read(ctx, f.driver, cmp.Or(f.target, f.database), fresh, work)
}

func read(ctx context.Context, driver neo4j.DriverWithContext, database string, fresh bool,
	work func(neo4j.ExplicitTransaction) error,
) error {
	session := driver.NewSession(ctx, neo4j.SessionConfig{
		AccessMode: neo4j.AccessModeRead, DatabaseName: database, FetchSize: fetchSize,
	})
	closing, abandon := context.WithCancel(ctx)
	defer abandon()
	var metadata map[string]any
	if fresh {
		metadata = map[string]any{"maxStaleness": 0}
	}
	tx, err := session.BeginTransaction(ctx, neo4j.WithTxTimeout(0), neo4j.WithTxMetadata(metadata))
	if err == nil {
		err = work(tx)
	}
	if err == nil && fresh { // a leader confirms its term at the end
		err = tx.Commit(ctx)
	}
	if err != nil {
		abandon() // or the driver would read the rest of the stream
	}
	return cmp.Or(err, session.Close(closing))
}

func eachRow(ctx context.Context, tx neo4j.ExplicitTransaction, query string, params map[string]any, each func([]any) error) error {
	result, err := tx.Run(ctx, query, params)
	if err != nil {
		return err
	}
	for result.Next(ctx) {
		if err := cmp.Or(each(result.Record().Values), ctx.Err()); errors.Is(err, errPlaceholder) {
			_, discarded := result.Consume(ctx) // or the next statement would make the driver buffer the rest
			return cmp.Or(discarded, err)
		} else if err != nil {
			return err
		}
	}
	return result.Err()
}

func identifier(ctx context.Context, tx neo4j.ExplicitTransaction, call string, params map[string]any) (id string, err error) {
	err = eachRow(ctx, tx, "CALL db.cdc."+call+" YIELD id RETURN id", params, func(row []any) error {
		id, _ = row[0].(string)
		return nil
	})
	return id, err
}

func isTransient(err error) bool {
	_, disconnected := errors.AsType[*neo4j.ConnectivityError](err)
	return disconnected || neo4j.IsRetryable(err)
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// follow polls until ctx ends or an error lasts. For an ordinary database, an error before the first poll, or a
// connection error in it, is not retried: it is mostly a wrong address.
func (f *follower) follow(ctx context.Context) error {
	var succeeded time.Time
	if f.target != "" {
		succeeded = time.Now()
	} else if f.position == "" {
		if err := f.begin(ctx); err != nil {
			return err
		}
	}
	for pause, failed := f.interval, false; ; {
		// A fresh poll needs the leader. After a failure an ordinary one comes first, which any replica answers.
		removed := closed(f.removed)
		progress := f.markProgress > 0 && (f.once || !failed && !time.Now().Before(f.progressDue))
		events, err := f.poll(ctx, removed || progress)
		if failed = err != nil; events > 0 || !failed {
			succeeded = time.Now()
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case !failed && (f.once || removed):
			return nil
		case !failed:
			pause = f.interval
		case succeeded.IsZero() && !neo4j.IsNeo4jError(err), !isTransient(err),
			f.once && !succeeded.IsZero() && time.Since(succeeded) > oncePatience:
			return err
		default:
			succeeded, pause = cmp.Or(succeeded, time.Now()), min(2*pause, retryPauseMax)
			f.out.logf("trying again in %s: %v", pause, f.named(err))
		}
		if err := f.out.checkpoint(); err != nil {
			return err
		}
		if events == 0 || failed {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
		}
	}
}

// poll prints the events up to a snapshot of some replica. A fresh one ends with a progress mark, if those are wanted.
func (f *follower) poll(ctx context.Context, fresh bool) (events int, err error) {
	if f.position == "" {
		if err := f.begin(ctx); err != nil {
			return 0, err
		}
	}
	began := time.Now()
	err = f.read(ctx, fresh, func(tx neo4j.ExplicitTransaction) error {
		current, err := identifier(ctx, tx, "current()", nil)
		if err != nil {
			return err
		}
		changes := statement{
			clauses: "CALL db.cdc.query($from, $selectors) YIELD id, txId, seq, metadata, event",
			columns: "id, txId, seq, metadata, event",
			params:  map[string]any{"from": f.position, "selectors": f.selected},
		}
		err = f.eachExactRow(ctx, tx, changes, func(row []any) error {
			if err := f.printChange(row); err != nil {
				return err
			}
			if events++; events%checkpointEvery == 0 {
				return f.out.checkpoint()
			}
			return nil
		})
		if err == nil { // a snapshot holds whole transactions
			err = f.endTransaction()
		}
		if err == nil && events == 0 { // or a selector that seldom matches would let the cursor expire
			f.position = current
			f.out.advance(f.target, current)
		}
		return err
	})
	if err == nil && fresh && f.markProgress > 0 {
		f.progressDue = began.Add(f.markProgress)
		err = f.printMark("progress", "asOf", began.UTC().Format(time.RFC3339Nano))
	}
	return events, err
}

// printChange prints a row of db.cdc.query.
func (f *follower) printChange(row []any) error {
	if f.inTransaction && row[1] != f.txID {
		if err := f.endTransaction(); err != nil {
			return err
		}
	}
	if err := f.print(row[0], row[1], row[2], row[3], row[4]); err != nil {
		return err
	}
	f.position, _ = row[0].(string)
	if f.inTransaction = true; !f.markCommits { // or a restart could begin between the last event and its mark
		f.out.advance(f.target, f.position)
	}
	return nil
}

// endTransaction is called when no more events of the last transaction, or of the snapshot, will come.
func (f *follower) endTransaction() error {
	if f.inTransaction && f.markCommits {
		if err := f.printMark("commit", "txId", f.txID); err != nil {
			return err
		}
	}
	f.inTransaction = false
	f.out.advance(f.target, f.position)
	return nil
}

// beginLine returns the fields that all lines have.
func (f *follower) beginLine(id any) []byte {
	line := append(f.line[:0], '{')
	if f.target != "" {
		line = appendString(append(line, `"database":`...), f.target)
		line = append(appendJSON(append(line, `,"constituent":`...), f.alias), ',')
	}
	return appendJSON(append(line, `"id":`...), id)
}

func (f *follower) printMark(kind, field string, value any) error {
	line := appendString(append(f.beginLine(f.position), `,"mark":`...), kind)
	line = append(appendString(append(line, ','), field), ':')
	f.line = append(appendJSON(line, value), "}\n"...)
	return f.out.write(f.line)
}

func (f *follower) print(id, txID, seq, metadata, event any) error {
	if f.metadata == nil || txID != f.txID {
		f.txID, f.metadata = txID, appendJSON(f.metadata[:0], metadata)
	}
	line := appendJSON(append(f.beginLine(id), `,"txId":`...), txID)
	line = appendJSON(append(line, `,"seq":`...), seq)
	line = append(append(line, `,"metadata":`...), f.metadata...)
	f.line = append(appendJSON(append(line, `,"event":`...), event), "}\n"...)
	return f.out.write(f.line)
}
