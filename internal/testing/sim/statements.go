package sim

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// result is that of a statement.
type result struct {
	rows     []map[string]any
	warnings []string
}

// patience bounds every request of a client.
const patience = 70 * time.Second

// run runs an auto-commit statement at this server.
func (m *server) run(database, statement string, parameters map[string]any, options ...txOption) (result, error) {
	return autoCommit(m.driver, neo4j.SessionConfig{DatabaseName: database}, statement, parameters, options...)
}

// read is run in read mode, which a replica answers from its own state.
func (m *server) read(database, statement string, parameters map[string]any, options ...txOption) (result, error) {
	config := neo4j.SessionConfig{DatabaseName: database, AccessMode: neo4j.AccessModeRead}
	return autoCommit(m.driver, config, statement, parameters, options...)
}

type txOption = func(*neo4j.TransactionConfig)

// linearizable makes a read see all that was acknowledged before it.
func linearizable() txOption { return neo4j.WithTxMetadata(map[string]any{"maxStaleness": 0}) }

func autoCommit(d neo4j.DriverWithContext, config neo4j.SessionConfig, statement string, parameters map[string]any,
	options ...txOption,
) (result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	session := d.NewSession(ctx, config)
	defer func() { _ = session.Close(ctx) }()
	stream, err := session.Run(ctx, statement, parameters, options...)
	return collect(ctx, stream, err)
}

func collect(ctx context.Context, stream neo4j.ResultWithContext, err error) (r result, _ error) {
	if err != nil {
		return r, err
	}
	records, err := stream.Collect(ctx)
	if err != nil {
		return r, err
	}
	for _, record := range records {
		r.rows = append(r.rows, record.AsMap())
	}
	summary, err := stream.Consume(ctx)
	if err != nil {
		return r, err
	}
	for _, n := range summary.Notifications() {
		if n.RawSeverityLevel() == "WARNING" {
			r.warnings = append(r.warnings, n.Description())
		}
	}
	return r, nil
}

// transaction is an explicit one.
type transaction struct {
	ctx     context.Context
	cancel  context.CancelFunc
	session neo4j.SessionWithContext
	tx      neo4j.ExplicitTransaction
	err     error // the first
}

// begin returns a transaction that must be closed. Its statements do nothing after an error.
func begin(d neo4j.DriverWithContext, config neo4j.SessionConfig, options ...txOption) *transaction {
	t := &transaction{}
	t.ctx, t.cancel = context.WithTimeout(context.Background(), patience)
	t.session = d.NewSession(t.ctx, config)
	t.tx, t.err = t.session.BeginTransaction(t.ctx, options...)
	return t
}

func (t *transaction) run(statement string, parameters map[string]any) (r result) {
	if t.err == nil {
		stream, err := t.tx.Run(t.ctx, statement, parameters)
		r, t.err = collect(t.ctx, stream, err)
	}
	return r
}

var errNotSent = errors.New("the commit was never sent")

func (t *transaction) commit() error {
	if t.err != nil {
		return fmt.Errorf("%w: %w", errNotSent, t.err)
	}
	return t.tx.Commit(t.ctx)
}

func (t *transaction) close() {
	_ = t.session.Close(t.ctx) // a rollback may fail as any request may
	t.cancel()
}

// code returns the status code of an error, or "" if no server sent it.
func code(err error) string {
	var failure *neo4j.Neo4jError
	if errors.As(err, &failure) {
		return failure.Code
	}
	return ""
}

// rejected reports whether a repetition would fail in the same way.
func rejected(err error) bool {
	return strings.HasPrefix(code(err), "Neo.ClientError.") && !strings.Contains(code(err), ".Cluster.")
}

// outcomeOf returns what an answer says of the effect of a request.
func outcomeOf(err error) outcome {
	switch c := code(err); {
	case err == nil:
		return acknowledged
	case errors.Is(err, errNotSent), strings.HasSuffix(c, ".TransactionLogError"):
		return refused
	case c == "", strings.HasPrefix(c, "Neo.DatabaseError."):
		return unknown
	}
	return refused
}
