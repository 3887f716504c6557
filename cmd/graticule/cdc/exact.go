package cdc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// statement is a query without its RETURN clause.
type statement struct {
	clauses, columns string
	params           map[string]any
}

var errPlaceholder = errors.New("the row has a value that the protocol cannot carry")

// eachExactRow is eachRow with the values of vectors and UUIDs. The driver speaks Bolt 5, in which a server sends a
// placeholder for them. At the first one the statement runs again on the same snapshot, with each row also as JSON,
// and so do all later statements. A database without such values pays nothing.
func (f *follower) eachExactRow(ctx context.Context, tx neo4j.ExplicitTransaction, s statement, each func([]any) error) error {
	done := 0
	if !f.withJSON {
		err := eachRow(ctx, tx, s.clauses+" RETURN "+s.columns, s.params, func(row []any) error {
			if hasPlaceholder(row) {
				return errPlaceholder
			}
			done++
			return each(row)
		})
		if f.withJSON = errors.Is(err, errPlaceholder); !f.withJSON {
			return err
		}
	}
	query := fmt.Sprintf("%s RETURN %s, apoc.convert.toJson([%[2]s])", s.clauses, s.columns)
	return eachRow(ctx, tx, query, s.params, func(row []any) error {
		if done > 0 { // SKIP could change the plan, and with it the order
			done--
			return nil
		}
		text, _ := row[len(row)-1].(string)
		if row = row[:len(row)-1]; hasPlaceholder(row) {
			var exact any
			if err := json.Unmarshal([]byte(text), &exact); err != nil {
				return fmt.Errorf("read the vectors and UUIDs of a row: %w", err)
			}
			if _, err := fillPlaceholders(row, exact); err != nil {
				return err
			}
		}
		return each(row)
	})
}

func isPlaceholder(m map[string]any) bool { return len(m) == 2 && m["reason"] == "UNKNOWN_TYPE" }

func hasPlaceholder(v any) bool {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			if hasPlaceholder(item) {
				return true
			}
		}
	case map[string]any:
		for _, item := range v {
			if hasPlaceholder(item) {
				return true
			}
		}
		return isPlaceholder(v)
	}
	return false
}

// fillPlaceholders replaces each placeholder in v by what stands at its place in exact.
func fillPlaceholders(v, exact any) (_ any, err error) {
	switch v := v.(type) {
	case []any:
		items := list(exact)
		for i := 0; i < min(len(v), len(items)) && err == nil; i++ {
			v[i], err = fillPlaceholders(v[i], items[i])
		}
	case map[string]any:
		fields, isMap := exact.(map[string]any) // a user's map may look like a placeholder
		if isPlaceholder(v) && !isMap {
			return exactValue(fmt.Sprint(v["originalType"]), exact)
		}
		for key := range v {
			if v[key], err = fillPlaceholders(v[key], fields[key]); err != nil {
				break
			}
		}
	}
	return v, err
}

// exactValue returns a UUID as its text, and a vector as the list of its coordinates.
func exactValue(typeName string, exact any) (any, error) {
	text, isText := exact.(string)
	if isText && typeName == "UUID" {
		return text, nil
	}
	if rest, ok := strings.CutPrefix(text, "vector("); ok && strings.HasPrefix(typeName, "VECTOR") {
		in := json.NewDecoder(strings.NewReader(rest)) // it stops behind the list
		in.UseNumber()
		var coordinates []any
		if err := in.Decode(&coordinates); err == nil {
			return withNumbers(coordinates), nil
		}
	}
	return nil, fmt.Errorf("this version cannot print a value of type %s: %.80v", typeName, exact)
}
