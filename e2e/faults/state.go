package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/routing"
)

// state is all that a client sees of a database at one transaction.
type state struct {
	database string // its id
	txn      uint64
	digest   string
}

// readState reads everything in one transaction, whose bookmark tells where in the log that was.
func readState(ctx context.Context, d neo4j.DriverWithContext, database string) (s state, _ error) {
	session := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database, AccessMode: neo4j.AccessModeRead})
	defer func() { _ = session.Close(ctx) }()
	tx, err := session.BeginTransaction(ctx)
	if err != nil {
		return s, err
	}
	for _, text := range []string{
		"MATCH (n) RETURN id(n), labels(n), properties(n)",
		"MATCH (a)-[r]->(b) RETURN id(r), type(r), id(a), id(b), properties(r)",
		"SHOW INDEXES YIELD name, createStatement", "SHOW CONSTRAINTS YIELD name, createStatement",
	} {
		result, err := tx.Run(ctx, text, nil)
		records, err := neo4j.CollectWithContext(ctx, result, err)
		if err != nil {
			return s, err
		}
		var rows []string
		for _, r := range records {
			rows = append(rows, fmt.Sprintf("%x", r.Values))
		}
		slices.Sort(rows)
		s.digest += fmt.Sprintf("%d:%.6x ", len(rows), sha256.Sum256(fmt.Append(nil, rows)))
	}
	if err := tx.Commit(ctx); err != nil {
		return s, err
	}
	s.database, s.txn, err = lastPosition(session)
	return s, err
}

// lastPosition returns the database and the transaction id in the bookmark of a session that began without one.
func lastPosition(session neo4j.SessionWithContext) (database string, txn uint64, err error) {
	positions := routing.Bookmarks{}
	for _, bookmark := range session.LastBookmarks() {
		err = errors.Join(err, positions.Parse(bookmark))
	}
	for id, at := range positions {
		database, txn = id, at.Index
	}
	if err == nil && len(positions) != 1 {
		err = fmt.Errorf("a bookmark of %d databases", len(positions))
	}
	return database, txn, err
}

// commit runs an auto-commit statement, and returns its transaction id.
func commit(ctx context.Context, d neo4j.DriverWithContext, database, text string, p params) (uint64, error) {
	session := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: database})
	defer func() { _ = session.Close(ctx) }()
	result, err := session.Run(ctx, text, p)
	if err == nil {
		_, err = result.Consume(ctx)
	}
	if err != nil {
		return 0, err
	}
	_, txn, err := lastPosition(session)
	return txn, err
}

// restoredState restores an archive into a new database, until a transaction id or a time, and reads it.
func restoredState(ctx context.Context, d neo4j.DriverWithContext, uri string, until any) (s state, _ error) {
	const create = "CREATE OR REPLACE DATABASE restored TOPOLOGY 1 PRIMARY OPTIONS {seedURI: $uri, seedRestoreUntil: $until} WAIT"
	if _, err := query(ctx, d, "system", create, params{"uri": uri, "until": until}); err != nil {
		return s, err
	}
	err := retry(ctx, recoveryTimeout, "read the restored database", func(ctx context.Context) (err error) {
		s, err = readState(ctx, d, "restored")
		return err
	})
	return s, err
}
