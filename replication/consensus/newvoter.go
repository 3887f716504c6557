package consensus

import (
	"slices"
	"strconv"

	"github.com/hashicorp/raft"
)

// admitNewVoter lets raft vote for a candidate that became a voter in entries which this member lacks.
//
// The library refuses whoever is no voter in its own latest configuration. A member that has missed a change would so
// refuse the only candidates that can win, and never learn of the change: a majority would be up and have no leader.
// Raft's safety does not rest on that check (Ongaro's dissertation, 4.1). The library uses a request's ID for nothing
// else and records the vote by address, so the request gets the ID of any voter. Removed members have shorter logs, and
// stay refused.
func admitNewVoter(r *raft.Raft, m raft.RPC) {
	var header *raft.RPCHeader
	var term, index uint64
	switch q := m.Command.(type) {
	case *raft.RequestPreVoteRequest:
		header, term, index = &q.RPCHeader, q.LastLogTerm, q.LastLogIndex
	case *raft.RequestVoteRequest:
		header, term, index = &q.RPCHeader, q.LastLogTerm, q.LastLogIndex
	}
	if header == nil || r == nil {
		return
	}
	voters := voterIDs(r.GetConfiguration().Configuration())
	if len(voters) > 0 && !slices.Contains(voters, string(header.ID)) && endsBefore(r, term, index) {
		header.ID = []byte(voters[0])
	}
}

// endsBefore reports whether a member's log and snapshot are both older than an entry.
func endsBefore(r *raft.Raft, term, index uint64) bool {
	stats := r.Stats() // the library tells the terms in no other way
	for _, part := range []string{"last_log", "last_snapshot"} {
		ownTerm, _ := strconv.ParseUint(stats[part+"_term"], 10, 64)
		ownIndex, _ := strconv.ParseUint(stats[part+"_index"], 10, 64)
		if ownTerm > term || ownTerm == term && ownIndex >= index {
			return false
		}
	}
	return true
}
