package cypher

// Batches tells whether the statement commits transactions of its own, so that it
// must not run twice.
func (p *Prepared) Batches() bool { return p.plan != nil && p.plan.Batches && !p.stmt.Explain }

// MayBatch is Batches, but also counts updates given as text, whose batches show only when they run.
func (p *Prepared) MayBatch() bool {
	return p.plan != nil && (p.plan.Batches || p.plan.Dynamic) && !p.stmt.Explain
}

// Alone tells whether the statement has CALL … IN TRANSACTIONS, so that it cannot
// run in a transaction of the client.
func (p *Prepared) Alone() bool { return p.plan != nil && p.plan.Alone && !p.stmt.Explain }
