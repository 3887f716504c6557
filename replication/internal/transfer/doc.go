// Package transfer copies a checkpoint between servers so that an interrupted copy resumes (docs/format/transfer.md).
// Feeds and raft snapshots both use it.
//
// The receiver lists hashes of the blocks in its staging folder (List), the sender leaves those out (Encode), and the
// receiver completes the folder (Decode). Neither side keeps other state, so a copy survives a restart of either, and a
// newer checkpoint reuses the files it shares with the interrupted one.
//
// Goroutines: one per Archive and per KeepAlive, both waited for.
package transfer
