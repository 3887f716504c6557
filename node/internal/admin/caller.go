package admin

import (
	"context"

	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/replication"
)

// Caller is the transaction that a command runs in. Procedures find it in exec.ProcedureContext.Server.
type Caller interface {
	// Principal is who logged in, and Actor whose privileges apply; they differ under impersonation.
	Principal() auth.Principal
	Actor() string
	Grants() *auth.Grants
	// Version is the Cypher version of the current statement.
	Version() int

	// Draft holds the uncommitted commands of an explicit transaction; nil in an auto-commit one.
	Draft() *Draft
	// TakeMemory charges bytes to the transaction's budget.
	TakeMemory(bytes int64) error
	// DisableReplay keeps the server from rerunning the transaction after a conflict.
	DisableReplay()
	// SetSystemPosition sets the position in the system database that the transaction's bookmark covers.
	SetSystemPosition(replication.Position)
	// MayChangeCatalog refuses a transaction whose metadata would have no effect on a command.
	MayChangeCatalog() error

	// Transactions and Terminate give the rows of SHOW and TERMINATE TRANSACTIONS.
	Transactions(ids []string) [][]graph.Value
	Terminate(ids []string) ([][]graph.Value, error)
}

// Commands returns the executor of a transaction's SHOW and administration commands.
func (n *Service) Commands(t Caller) cypher.Commander { return &commander{n, t} }

// CommitDraft applies the commands of an explicit transaction, all or none, and waits for their archives.
func (n *Service) CommitDraft(ctx context.Context, t Caller) error {
	c, steps := &commander{n, t}, t.Draft().steps
	if err := c.commitDraft(ctx); err != nil {
		return err
	}
	return c.awaitArchivesOf(ctx, steps)
}

func (c *commander) commitDraft(ctx context.Context) error {
	if err := c.t.Draft().commit(ctx, c); err != nil {
		return adminFailure(err)
	}
	return nil
}
