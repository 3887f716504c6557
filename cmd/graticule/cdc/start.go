package cdc

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// start says where a follower without a position begins. The zero value is the present.
type start struct {
	earliest bool
	time     time.Time
}

var datePrefix = regexp.MustCompile(`^\d{4}-\d\d-\d\d($|[Tt ]\d\d:)`)

// parseFrom reads the value of --from, which gives either a start or positions.
func parseFrom(text string, now time.Time) (start, positions, error) {
	switch {
	case text == "now":
		return start{}, nil, nil
	case text == "earliest":
		return start{earliest: true}, nil, nil
	case datePrefix.MatchString(text):
		t, err := parseTime(text)
		if err == nil && t.After(now) {
			err = fmt.Errorf("%s lies in the future", text)
		}
		return start{time: t}, nil, err
	}
	if given := parsePositions(text); given != nil {
		return start{}, given, nil
	}
	return start{}, nil, fmt.Errorf("%.80q is not now, earliest, a time or a change identifier", text)
}

// parseTime reads the forms of RFC 3339 and of a printed txCommitTime.
func parseTime(text string) (time.Time, error) {
	bare, _, _ := strings.Cut(text, "[") // the offset makes the zone's name redundant
	bare = strings.ToUpper(strings.Replace(bare, " ", "T", 1))
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700"} {
		if t, err := time.Parse(layout, bare); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%.80q: want a time with its offset, such as 2026-03-01T14:30:00Z", text)
}

// begin finds the first position, and prints the snapshot that it belongs to.
func (f *follower) begin(ctx context.Context) error {
	call, params := "current()", map[string]any{}
	switch {
	case f.start.earliest:
		call = "earliest()"
	case !f.start.time.IsZero():
		call, params["time"] = "idBefore($time)", f.start.time.UTC()
	}
	var position string
	// A replica that has not reached the time yet would answer with an earlier position.
	err := f.read(ctx, !f.start.time.IsZero(), func(tx neo4j.ExplicitTransaction) (err error) {
		if position, err = identifier(ctx, tx, call, params); err != nil || !f.snapshot {
			return err
		}
		if err := f.printSnapshot(ctx, tx); err != nil {
			return fmt.Errorf("the snapshot is incomplete, and the next attempt begins it again: %w", err)
		}
		return nil
	})
	if hasStatus(err, statusBeforeCapture) && !f.start.earliest && f.created.After(f.start.time) {
		f.start = start{earliest: true} // a constituent that did not exist at that time
		return f.begin(ctx)
	}
	if err != nil {
		return err
	}
	f.position, f.txID, f.inTransaction = position, nil, f.snapshot
	return f.endTransaction()
}

// GQLSTATUS codes that the command acts on.
const (
	statusComposite     = "42NA2"
	statusBeforeCapture = "52N29"
)

func hasStatus(err error, gql string) bool {
	e, ok := errors.AsType[*neo4j.Neo4jError](err)
	return ok && e.GqlStatus == gql
}
