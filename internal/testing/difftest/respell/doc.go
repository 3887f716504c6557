// Package respell writes a statement in other ways that mean the same: with MATCH clauses split or joined, conditions
// moved behind them, patterns reversed, and a write that changes nothing added. The planner should give all of them the
// same rows, for about the same work. The package is pure.
package respell
