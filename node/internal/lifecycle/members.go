package lifecycle

import "slices"

// Group is a Raft group as its leader sees it.
type Group struct {
	Leader   string
	Voters   []string
	Learners []string
	Wanted   []string // the voters that it should have

	Answering  []string // servers that run the group now
	Preloading []string // wanted servers that cannot join yet
	CaughtUp   []string // learners that may vote

	Unarchived bool // the database's archive lacks entries that are older than the leader's log
}

// Verb is a kind of membership change.
type Verb string

// The changes. Blocked means that Server should leave and cannot.
const (
	Nothing    Verb = ""
	AddLearner Verb = "add learner"
	AddVoter   Verb = "add voter"
	Remove     Verb = "remove"
	HandOver   Verb = "hand over to" // only the next leader can remove this one
	Blocked    Verb = "blocked"
	Archive    Verb = "archive the log of" // before it leaves: a new primary begins at a checkpoint
)

// Change is the result of NextChange.
type Change struct {
	Verb   Verb
	Server string
}

// Settled reports whether the group has exactly the wanted voters.
func (g Group) Settled() bool {
	return len(g.Learners) == 0 && len(g.Voters) == len(g.Wanted) && len(without(g.Wanted, g.Voters...)) == 0
}

// NextChange returns the next step towards the wanted voters. A new one is a learner until it has caught up. The old
// ones leave once all new ones vote, and only if a majority of the rest answers.
func NextChange(g Group) Change {
	if abandoned := without(g.Learners, g.Wanted...); len(abandoned) > 0 {
		return Change{Remove, abandoned[0]}
	}
	joining := without(g.Wanted, g.Voters...)
	for _, id := range joining {
		switch learner := slices.Contains(g.Learners, id); {
		case !learner && !slices.Contains(g.Preloading, id):
			return Change{AddLearner, id}
		case learner && slices.Contains(g.CaughtUp, id):
			return Change{AddVoter, id}
		}
	}
	leaving := without(g.Voters, g.Wanted...)
	if len(joining) > 0 || len(leaving) == 0 {
		return Change{}
	}
	// Silent ones go first: while they count, each live one that leaves may cost the majority.
	next := slices.Concat(without(leaving, g.Answering...), without(leaving, g.Leader), leaving)[0]
	rest, answers := without(g.Voters, next), slices.Contains(g.Answering, next)
	// Each leader times its own wait for the archive, so one that leaves hands over first and the wait is not repeated.
	needed := g.Unarchived && answers
	switch {
	case !Quorate(rest, g.Answering), !Quorate(g.Wanted, g.Answering) && answers:
		return Change{Blocked, next}
	case needed && slices.Contains(g.Wanted, g.Leader):
		return Change{Archive, next}
	case !needed && next != g.Leader:
		return Change{Remove, next}
	}
	successors := without(without(g.Voters, leaving...), without(g.Voters, g.Answering...)...)
	return Change{HandOver, successors[0]}
}

// Quorate reports whether a majority of the voters answers.
func Quorate(voters, answering []string) bool {
	return len(voters)-len(without(voters, answering...)) > len(voters)/2
}

func without(ids []string, drop ...string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return slices.Contains(drop, id) })
}
