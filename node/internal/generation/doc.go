// Package generation detects that a server runs on an older copy of its data folder.
//
// Such a server has forgotten log entries that it acknowledged. Its vote could elect a leader that lacks them, and
// nothing in the folder shows that. So every server keeps a counter that rises while it writes its Raft log, and the
// other servers remember it. A server that starts below what another remembers abstains from the elections of each
// of its groups until it has caught up there with a leader.
//
// A counter is on disk before it is announced, so a crash is never taken for a restore. Run is the only goroutine of
// the package. Tracker.mu is not held during calls to other servers; Tracker.saving comes before it.
package generation
