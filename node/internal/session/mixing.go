package session

import (
	"graticule/cypher"
	"graticule/status"
)

// statementType is what a statement is among those of one transaction, as errors name it.
type statementType string

const (
	readQuery  statementType = "Read query"
	writeQuery statementType = "Write query"
	schemaWork statementType = "Schema modification"
	adminWork  statementType = "Administration command"
)

func typeOf(p *cypher.Prepared) statementType {
	switch {
	case p.Administers():
		return adminWork
	case p.Kind() == cypher.Schema:
		return schemaWork
	case p.Writes():
		return writeQuery
	}
	return readQuery
}

// combine tells what a transaction is after a statement; ok=false when the two do not
// go together: reads go with writes or with schema changes, administration with itself.
func combine(before, now statementType) (after statementType, ok bool) {
	switch {
	case before == "" || before == now:
		return now, true
	case before == adminWork || now == adminWork:
		return before, false
	case before == readQuery:
		return now, true
	}
	return before, now == readQuery
}

// checkMixing refuses a statement that cannot stand in one transaction with those before it.
func (t *transaction) checkMixing(p *cypher.Prepared) error {
	now := typeOf(p)
	after, ok := combine(t.statements, now)
	if !ok {
		e := status.New(status.ForbiddenDueToTxType, "25N01", "Tried to execute %s after executing %s", now, t.statements)
		return e.Explained("Failed to execute the query '" + excerpt(p.Source()) + "' due to conflicting statement types (read query, write query, schema modification, or administration command). To execute queries in the same transaction, they must be either of the same type, or be a combination of schema modifications and read commands.")
	}
	t.statements = after
	return nil
}

// excerpt gives at most 40 characters of a query.
func excerpt(text string) string {
	if r := []rune(text); len(r) > 40 {
		return string(r[:37]) + "..."
	}
	return text
}
