package cdc

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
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
	driver   neo4j.DriverWithContext
	selected []any
	out      *bufio.Writer // into stdout
	stdout   io.Writer
	log      io.Writer
	line     []byte

	txID     any    // of the last line; nil in a snapshot
	metadata []byte // of that transaction, as JSON

	position string // of the last line in out
	saved    string // in the cursor file
}

// read runs work in one read transaction without a timeout.
func (f *follower) read(ctx context.Context, work func(neo4j.ExplicitTransaction) error) error {
	session := f.driver.NewSession(ctx, neo4j.SessionConfig{
		AccessMode: neo4j.AccessModeRead, DatabaseName: f.database, FetchSize: fetchSize,
	})
	closing, abandon := context.WithCancel(ctx)
	defer abandon()
	tx, err := session.BeginTransaction(ctx, neo4j.WithTxTimeout(0))
	if err == nil {
		err = work(tx)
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
		if err := cmp.Or(each(result.Record().Values), ctx.Err()); err != nil {
			return err
		}
	}
	return result.Err()
}

func identifier(ctx context.Context, tx neo4j.ExplicitTransaction, procedure string) (id string, err error) {
	err = eachRow(ctx, tx, "CALL db.cdc."+procedure+"() YIELD id RETURN id", nil, func(row []any) error {
		id, _ = row[0].(string)
		return nil
	})
	return id, err
}

// begin finds the first position, and prints the snapshot that it belongs to.
func (f *follower) begin(ctx context.Context) error {
	procedure, named := map[string]string{"now": "current", "earliest": "earliest"}[f.from]
	if !named {
		f.position, f.saved = f.from, f.from // it is saved once a server has accepted it
		return nil
	}
	err := f.read(ctx, func(tx neo4j.ExplicitTransaction) (err error) {
		if f.position, err = identifier(ctx, tx, procedure); err != nil || !f.snapshot {
			return err
		}
		if err := f.printSnapshot(ctx, tx); err != nil {
			return fmt.Errorf("the snapshot is incomplete, and the next run begins it again: %w", err)
		}
		return nil
	})
	if err != nil {
		_ = f.out.Flush() // so that the output ends with a whole line
		return err
	}
	return f.checkpoint()
}

// follow polls until ctx ends or an error lasts. One of the first poll is not retried: it is mostly a wrong address.
func (f *follower) follow(ctx context.Context) error {
	var succeeded time.Time
	for pause := f.interval; ; {
		events, err := f.poll(ctx)
		if events > 0 || err == nil {
			succeeded = time.Now()
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil && f.once:
			return nil
		case err == nil:
			pause = f.interval
		case succeeded.IsZero() && !neo4j.IsNeo4jError(err), !neo4j.IsRetryable(err) && !neo4j.IsConnectivityError(err),
			f.once && !succeeded.IsZero() && time.Since(succeeded) > oncePatience:
			return err
		default:
			succeeded, pause = cmp.Or(succeeded, time.Now()), min(2*pause, retryPauseMax)
			fmt.Fprintf(f.log, "graticule: trying again in %s: %v\n", pause, err)
		}
		if err := f.checkpoint(); err != nil {
			return err
		}
		if events == 0 || err != nil {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
		}
	}
}

func (f *follower) poll(ctx context.Context) (events int, err error) {
	err = f.read(ctx, func(tx neo4j.ExplicitTransaction) error {
		current, err := identifier(ctx, tx, "current")
		if err != nil {
			return err
		}
		const query = "CALL db.cdc.query($from, $selectors) YIELD id, txId, seq, metadata, event RETURN id, txId, seq, metadata, event"
		err = eachRow(ctx, tx, query, map[string]any{"from": f.position, "selectors": f.selected}, func(row []any) error {
			if err := f.print(row[0], row[1], row[2], row[3], row[4]); err != nil {
				return err
			}
			f.position, _ = row[0].(string)
			if events++; events%checkpointEvery == 0 {
				return f.checkpoint()
			}
			return nil
		})
		if err == nil && events == 0 { // or a selector that seldom matches would let the cursor expire
			if f.position = current; f.saved == f.from {
				f.saved = ""
			}
		}
		return err
	})
	return events, err
}

func (f *follower) print(id, txID, seq, metadata, event any) error {
	if f.metadata == nil || txID != f.txID {
		f.txID, f.metadata = txID, appendJSON(f.metadata[:0], metadata)
	}
	line := appendJSON(append(f.line[:0], `{"id":`...), id)
	line = appendJSON(append(line, `,"txId":`...), txID)
	line = appendJSON(append(line, `,"seq":`...), seq)
	line = append(append(line, `,"metadata":`...), f.metadata...)
	f.line = append(appendJSON(append(line, `,"event":`...), event), "}\n"...)
	if len(f.line) > f.out.Available() { // each write ends with a whole line, also if the process is killed after it
		_ = f.out.Flush() // the next write fails too
	}
	if _, err := f.out.Write(f.line); err != nil {
		return fmt.Errorf("write events: %w", err)
	}
	return nil
}
