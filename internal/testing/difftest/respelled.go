package difftest

import (
	"context"

	"graticule/graph"
	"graticule/internal/testing/cases"
	"graticule/internal/testing/difftest/respell"
)

// Respelled is a database that runs each statement in one of its other spellings, which its text decides. One that
// does not compile runs as it was written.
type Respelled struct{ cases.Database }

// Run runs one statement.
func (r Respelled) Run(ctx context.Context, text string, params *graph.Map, explicit bool) (*cases.Answer, error) {
	if all := respell.All(text); len(all) > 0 {
		if plan, err := r.Database.Run(ctx, "EXPLAIN "+text, params, explicit); err == nil && plan.Failure == nil {
			text = all[len(text)%len(all)].Text
		}
	}
	return r.Database.Run(ctx, text, params, explicit)
}
