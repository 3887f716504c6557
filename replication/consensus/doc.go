// Package consensus runs one raft group (hashicorp/raft) per database: propose,
// apply loop, log store, snapshots, leader watch.
//
// Data flow: Propose -> raft (log fsynced on a quorum) -> fsm.ApplyBatch ->
// StateMachine.Apply, one call per batch -> Pending.Wait. All groups of a server
// keep their logs in one LogDB, so that their fsyncs coalesce. A snapshot is a
// checkpoint of the state machine that shares its files (snapshots.go). It travels on a
// connection of its own and resumes (snapshot_send.go, snapshot_receive.go); the log is
// bounded in bytes (retention.go, compaction.go), and deleted entries leave the disk (purge.go).
// Large entries are stored in chunks (chunks.go). A log store that has lost synced records
// does not open (wal.go, walfiles.go, manifest.go).
//
// Members talk in a format of their own (message.go, frame.go) over the connections
// of a Network: wire asks and serves (wire.go, serve.go), entries go ahead of their
// answers (pipeline.go). A message costs one write, and wakes nobody but who waits
// for it. What raft is to hear later waits in elector (election.go). Heartbeats of all
// groups to a server go together (heartbeats.go), and messages without news are not
// sent, and idle groups rest (rest.go), so that many of them cost little. Their elections
// take turns (campaigns.go).
//
// With few clients a leader sends entries before they are on its own disk, and
// holds everything that follows from them back until they are (ahead.go). The last
// entries are kept at hand (recent.go), the log's file is filled with zeros before
// it is needed (zeroed.go), and members hear of commits by the next entries or soon
// by a notice (notice.go). Linearizable reads use the read index (readindex.go).
//
// Known traps of the library and what is done about them: heartbeats are not
// handled on the I/O goroutine (SetHeartbeatHandler is a no-op; upstream issue
// 695); a hung disk ends the process (LogDB's watchdog; 503, 666); the state
// machine is its own snapshot at start (NoSnapshotRestoreOnStart), and entries it
// has applied already are skipped by index; a new leader is ready only after a
// barrier of its own term was applied; a member that has missed a change of the voters
// still votes for the new ones (newvoter.go).
//
// Goroutines: raft's own; of each Group one leader watcher, one compactor, one that waits for the
// answers to proposals while there are any, one for each incoming connection, and one
// for the answers of each pipeline; of a LogDB one for each write that is ahead of the
// disk, which stays for the next, and one that purges while there is something to.
// It must not import graphstore, cypher or region.
package consensus
