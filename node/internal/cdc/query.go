package cdc

import (
	"context"
	"slices"

	"graticule/graph"
	"graticule/graphstore"
)

// The columns of db.cdc.query.
const (
	idColumn = iota
	txIDColumn
	seqColumn
	metadataColumn
	eventColumn
	columns
)

// query is one call of db.cdc.query.
type query struct {
	selectors             []*selector // none selects all
	ids, metadata, events bool        // whether the statement reads these columns
	emit                  func([]graph.Value) error
	emitted               bool

	// Of the commit that is being read.
	index       uint64
	description Description
	candidates  []*selector
	row         [columns]graph.Value
}

// scan emits the selected events between a position and the reader's snapshot.
func (q *query) scan(ctx context.Context, r Reader, after graphstore.ChangePosition, from string) error {
	id := identifier{database: tagOf(r.ID)}
	var emitErr error
	err := r.Snapshot.ReadChanges(ctx, after, func(commit *graphstore.ChangeCommit, seq uint32, c *graphstore.Change) error {
		if commit.Index != q.index {
			if err := q.begin(commit); err != nil {
				return err
			}
		}
		if len(q.selectors) > 0 && !slices.ContainsFunc(q.candidates, func(s *selector) bool { return s.matches(r.Database, c) }) {
			return nil
		}
		if q.ids {
			id.ChangePosition = graphstore.ChangePosition{Index: commit.Index, Seq: seq, Time: commit.Time}
			q.row[idColumn] = graph.String(id.String())
		}
		if q.metadata && q.row[metadataColumn].IsNull() {
			q.row[metadataColumn] = q.description.metadata(commit, r.Name)
		}
		if q.events {
			q.row[eventColumn] = r.event(c, commit.Mode)
		}
		q.row[seqColumn], q.emitted = graph.Int(int64(seq)), true
		emitErr = q.emit(q.row[:])
		return emitErr
	})
	if emitErr != nil {
		return emitErr
	}
	return r.explain(err, from)
}

func (q *query) begin(commit *graphstore.ChangeCommit) (err error) {
	q.index, q.candidates = commit.Index, q.candidates[:0]
	q.row[txIDColumn], q.row[metadataColumn] = graph.Int(int64(commit.Index)), graph.Null
	q.description, err = decodeDescription(commit.Description)
	for _, s := range q.selectors {
		if s.matchesCommit(&q.description) {
			q.candidates = append(q.candidates, s)
		}
	}
	return err
}
