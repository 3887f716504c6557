package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// What a server that is not ready waits for.
const (
	ForStep    = "step"    // a step of its start, such as opening its databases
	ForName    = "name"    // its advertised cluster address to resolve
	ForServers = "servers" // a cluster to join, or enough servers to bootstrap one
	ForQuorum  = "quorum"  // a leader of the system database
	ForVotes   = "votes"   // to replace the server whose data folder it lost
	ForDisk    = "disk"    // its disk to answer
	NoQuorum   = "leader"  // it has started, and lost contact with the leader of system
	Stopping   = "stopping"
	Dropped    = "dropped"
)

// Waiting is the answer of a server that is not ready to GET /ready?format=json. Anybody may read it, so it holds no
// name or address.
type Waiting struct {
	For    string `json:"waitsFor,omitempty"`
	Step   string `json:"step,omitempty"`
	Seen   int    `json:"serversSeen,omitempty"` // itself included
	Needed int    `json:"serversNeeded,omitempty"`
	// Distrust is set if a handshake with another server has just failed over a secret or a certificate.
	Distrust bool `json:"distrust,omitempty"`
}

// String returns the text of GET /ready.
func (w Waiting) String() string {
	text := "not ready"
	switch w.For {
	case Stopping:
		return "stopping"
	case Dropped:
		return "dropped from the cluster"
	case NoQuorum:
		return "no quorum: no leader of the system database can be reached"
	case ForStep:
		text += ": starting (" + w.Step + ")"
	case ForName:
		text += ": waiting for server.cluster.advertised_address to resolve"
	case ForServers:
		text += fmt.Sprintf(": waiting for a cluster to join, or for %d servers to form one; it sees %d", w.Needed, w.Seen)
	case ForQuorum:
		text += ": waiting for a quorum of the system database"
	case ForVotes:
		text += ": it came back with an empty data folder, and is taking over the votes of its former self"
	case ForDisk:
		text += ": its disk does not answer"
	}
	if w.Distrust {
		text += "; another server has a different cluster secret or an untrusted certificate"
	}
	return text
}

// distrustWindow outlasts the minute for which the log can suppress a repeated message.
const distrustWindow = 90 * time.Second

// Distrusts reports whether a log has a recent handshake that failed over a secret or a certificate. The old id
// of a server that came back empty is dialed until it is dropped, and that failure is not one of trust.
func Distrusts(log []LogEntry, now time.Time) bool {
	return slices.ContainsFunc(log, func(e LogEntry) bool {
		return now.Sub(e.Time) < distrustWindow && !strings.Contains(e.Attrs["error"], "another server answers") &&
			(e.Message == "did not trust a server" || e.Message == "a server does not trust this one")
	})
}
