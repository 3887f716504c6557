package provider

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/auth"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j/config"
)

const systemDatabase = "system"

var (
	// errNotFound means that an object, or the database that held it, does not exist.
	errNotFound = errors.New("it does not exist")
	// errUnconfigured is what a nil client returns.
	errUnconfigured = errors.New("the provider's configuration is not known yet: apply the cluster first, or add depends_on")
)

type parameters = map[string]any

type client struct{ driver neo4j.DriverWithContext }

// newClient does not connect: the cluster may not be running at plan time.
func newClient(uri string, login auth.TokenManager, ca string) (*client, error) {
	if uri == "" {
		return nil, errors.New("set uri, or NEO4J_URI")
	}
	var trust *tls.Config
	if ca != "" {
		if !strings.Contains(uri, "+s://") {
			return nil, errors.New("ca_certificate has no effect unless the URI begins with neo4j+s:// or bolt+s://")
		}
		trust = &tls.Config{RootCAs: x509.NewCertPool()}
		if !trust.RootCAs.AppendCertsFromPEM([]byte(ca)) {
			return nil, errors.New("ca_certificate holds no PEM certificate")
		}
	}
	driver, err := neo4j.NewDriverWithContext(uri, login, func(c *config.Config) {
		c.TlsConfig, c.UserAgent = trust, "terraform-provider-graticule"
	})
	return &client{driver}, err
}

// transact runs work in a write transaction, with the driver's retries. Reads use it too, so that they are current.
func (c *client) transact(ctx context.Context, database string, work func(neo4j.ManagedTransaction) error) error {
	if c == nil {
		return errUnconfigured
	}
	session := c.driver.NewSession(ctx, neo4j.SessionConfig{
		DatabaseName: database, BookmarkManager: c.driver.ExecuteQueryBookmarkManager(),
	})
	defer func() { _ = session.Close(ctx) }()
	_, err := session.ExecuteWrite(ctx, func(tx neo4j.ManagedTransaction) (any, error) { return nil, work(tx) })
	var failure *neo4j.Neo4jError
	if errors.As(err, &failure) && failure.Code == "Neo.ClientError.Database.DatabaseNotFound" {
		return fmt.Errorf("%w: %s", errNotFound, failure.Msg)
	}
	return err
}

// run pins the language version, since columns and type names differ between Cypher 5 and 25.
func run(ctx context.Context, tx neo4j.ManagedTransaction, statement string, params parameters) ([]row, error) {
	result, err := tx.Run(ctx, "CYPHER 5 "+statement, params)
	if err != nil {
		return nil, err
	}
	var rows []row
	for result.Next(ctx) {
		rows = append(rows, result.Record().AsMap())
	}
	return rows, result.Err()
}

// query runs statements in one transaction and returns the rows of the last.
func (c *client) query(ctx context.Context, database string, params parameters, statements ...string) (rows []row, err error) {
	err = c.transact(ctx, database, func(tx neo4j.ManagedTransaction) (err error) {
		for _, statement := range statements {
			if rows, err = run(ctx, tx, statement, params); err != nil {
				return err
			}
		}
		return nil
	})
	return rows, err
}

func (c *client) exec(ctx context.Context, database string, params parameters, statements ...string) error {
	_, err := c.query(ctx, database, params, statements...)
	return err
}

// administer is exec on system. It adds to notes how far a restore got, and whether an archive is behind.
func (c *client) administer(ctx context.Context, notes *[]string, params parameters, statements ...string) error {
	return c.transact(ctx, systemDatabase, func(tx neo4j.ManagedTransaction) error {
		for _, statement := range statements {
			result, err := tx.Run(ctx, "CYPHER 5 "+statement, params)
			if err != nil {
				return err
			}
			summary, err := result.Consume(ctx)
			if err != nil {
				return err
			}
			for _, n := range summary.Notifications() {
				if strings.HasSuffix(n.Code(), ".DatabaseRestored") || strings.HasSuffix(n.Code(), ".ArchiveBehind") {
					*notes = append(*notes, n.Description())
				}
			}
		}
		return nil
	})
}

// find returns the first row of a statement about $name, or errNotFound.
func (c *client) find(ctx context.Context, database, statement, name string) (row, error) {
	rows, err := c.query(ctx, database, parameters{"name": name}, statement)
	if len(rows) == 0 {
		return nil, cmp.Or(err, errNotFound)
	}
	return rows[0], err
}

// quote makes a Cypher identifier. Cypher expands \u escapes even inside backticks, so a backslash is escaped too.
func quote(name string) string {
	return "`" + strings.NewReplacer("`", "``", `\`, `\u005C`).Replace(name) + "`"
}

// quoteAll quotes names, puts prefix before each and joins them.
func quoteAll(names []string, prefix, separator string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = prefix + quote(name)
	}
	return strings.Join(quoted, separator)
}
