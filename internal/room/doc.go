// Package room keeps a server alive when its disk fills up.
//
// A Watch looks at the free space of the volume that holds the server's data,
// and keeps a reserve file there. While less than Config.Low is free, Err says
// so: the owners of logs refuse what would make them grow, and writes of clients
// end with an error that is certain. What is under way then (a flush, a vote, an
// entry that a quorum has) still finds room; should another program take the
// rest, the first write that meets ENOSPC gives the reserve back to the volume
// and is tried again. A second part of the file is kept for the next start. The
// reserve is laid again once there is room enough.
//
// The space below the minimum is for what gets the server out of it: see Margin,
// Small and Spare, each of which allows more than the one before.
//
// Run is the only goroutine, that of its caller. Watch.mu guards the reserve file;
// Err reads an atomic. The package stands below the stores: it sees files and
// bytes, not what is in them.
package room
