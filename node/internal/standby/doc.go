// Package standby keeps a standby database (docs/standby.md) up to date, and promotes it.
//
// A standby is an ordinary Raft group whose log takes no commits of its own. Its leader reads the source's archive and
// proposes each entry inside a mirror entry, which applies only if it follows the last one (graphstore.Mode). So the
// state is always a prefix of the source's, whatever becomes of leaders and proposals. Promotion is one more entry.
//
// Goroutines: one per primary of a standby. follower.turn admits one reader of the archive at a time; follower.mu
// guards the status and is never held during I/O.
package standby
