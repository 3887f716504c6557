// Package graphstore is one replica of one graph database. Its records are durable in Pebble; queries read
// copy-on-write pages that are derived from them and loaded on demand (internal/paged).
//
// Data flow. A state (state.go) is the graph at one position: tables of node and relationship rows (row.go), adjacency
// (edges.go), bitmaps of labels and types, indexes, tokens and schema. Begin hands a transaction the newest state; a
// write transaction forks it and changes its fork through the same mutators that Apply uses, while it records the
// operations (changeset.go) and the hashes of what it read and wrote (footprint.go). Prepare turns that into a Commit;
// the leader checks it against its Window (window.go) and replicates it; Apply (apply.go) replays the operations on a
// fork of the newest state and publishes the fork. The touched records and the applied position follow some
// milliseconds later in one Pebble batch (save.go). Pebble is synced only in pauses: the raft log always is, and a crash
// replays it from the position in the batch.
//
// Start. A manifest (manifest.go) names the pages of one saved state, and a journal (journal.go) the records saved
// since. Open reads both (load.go); if they do not lead to Pebble's position it rebuilds the pages (rebuild.go).
//
// Damage. Records and pages are two copies of the graph, and each repairs the other (damage.go): a damaged table is
// written again from the pages while the store runs (repair.go), and damaged pages are rebuilt at the next Open.
//
// Change data capture. A log entry sets the mode (capture.go). While it is on, Apply keeps the rows before and after
// each commit, and the save turns them into events (change.go, changelog.go). Readers (changeread.go) have the save done
// at once. Each replica expires events by itself (changeexpiry.go).
//
// Goroutines: four that repair, sync, reclaim space and expire events (upkeep.go); one that saves and one that writes a manifest
// while there is need; and those that fill indexes (populate.go).
//
// Locks: damage.mending before Store.applyMu (Apply, Checkpoint, Restore) before pageFiles.writing before unsaved.saving
// before unsaved.mu, and before the lock table's; the state pointer is atomic. Readers lock only on a cache miss.
// changeLog.use comes before unsaved.saving.
//
// It must not import raft, transport, cypher or any floor above.
package graphstore
