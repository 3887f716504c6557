package consensus

import (
	"errors"
	"slices"

	"github.com/hashicorp/raft"
)

var errAbstains = errors.New("this member takes no part in elections until it has caught up with a leader")

// abstains reports whether this member must neither vote for a server nor ask it for a vote.
//
// A member that has forgotten entries could otherwise elect a leader that lacks them. With an even number of voters any
// two quorums share two members, so that one of them still remembers, and abstaining would only cost the election.
// That holds only while these are still the voters, and not for a candidate that has another configuration.
func (e *elector) abstains(server string) bool {
	r := e.raft.Load()
	if e.abstain == nil || r == nil {
		return false
	}
	voters := voterIDs(r.GetConfiguration().Configuration())
	overlap := len(voters)%2 == 0 && slices.Contains(voters, server) && (e.stillVoters == nil || e.stillVoters(voters))
	return !overlap && e.abstain(server)
}

// refusesVote reports whether a message asks for a vote from which this member abstains.
func (e *elector) refusesVote(m raft.RPC) bool {
	switch q := m.Command.(type) {
	case *raft.RequestPreVoteRequest:
		return e.abstains(string(q.ID))
	case *raft.RequestVoteRequest:
		return e.abstains(string(q.ID))
	}
	return false
}

// RequestVote asks a member for its vote.
func (e *elector) RequestVote(
	id raft.ServerID, target raft.ServerAddress, q *raft.RequestVoteRequest, answer *raft.RequestVoteResponse,
) error {
	if e.abstains(string(id)) {
		return errAbstains
	}
	e.rest.end() // a follower that was handed the leadership must not lead with restTimeout
	return e.messenger.RequestVote(id, target, q, answer)
}
