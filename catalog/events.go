package catalog

import (
	"cmp"
	"slices"

	"graticule/replication"
)

// EventsMax is how many events the catalog keeps. It is rewritten whole with each command, so the log stays small.
const EventsMax = 256

// The kinds of events.
const (
	EventElection      = "election"
	EventServerDown    = "server-down"
	EventServerUp      = "server-up"
	EventMove          = "move"
	EventRestored      = "restored-folder"
	EventEmptyFolder   = "empty-folder"
	EventRepairBlocked = "repair-blocked"
)

// Event is one entry of the cluster's event log. It holds names, not ids, since it outlives what it is about.
type Event struct {
	Time     int64  `json:"time"` // Unix nanoseconds on the server that saw it
	Kind     string `json:"kind"`
	Database string `json:"database,omitempty"`
	Server   string `json:"server,omitempty"`
	ServerID string `json:"serverId,omitempty"` // of a server that went down or came up; names can repeat
	Message  string `json:"message"`
}

// record appends events and drops the earliest beyond EventsMax. Events that are sent again after a lost
// answer are kept once.
func (s *State) record(events []Event) {
	if len(events) == 0 {
		return
	}
	all := slices.Clone(s.Events)
	for _, e := range events {
		if !slices.Contains(all, e) {
			all = append(all, e)
		}
	}
	if s.Level() >= replication.Level3 { // the catalog's own level, which rises at the same entry everywhere
		all = thinned(thinned(all, EventElection, electionsKept), EventMove, movesKept)
	}
	s.Events = all[max(0, len(all)-EventsMax):]
}

// One lost server causes elections and moves for each of its databases. A full log drops those beyond these counts
// first, so that they do not push out the events that explain them.
const (
	electionsKept = 48
	movesKept     = 96
)

// thinned drops the earliest events of a kind while there are more than EventsMax in all, but keeps some of the kind.
func thinned(events []Event, kind string, keep int) []Event {
	count := 0
	for _, e := range events {
		count += btoi(e.Kind == kind)
	}
	drop := min(len(events)-EventsMax, count-keep)
	return slices.DeleteFunc(events, func(e Event) bool {
		drop -= btoi(e.Kind == kind)
		return e.Kind == kind && drop >= 0
	})
}

// MoveEvent describes a move and its reason.
func (s *State) MoveEvent(m Move, reason string, now int64) Event {
	from, to := s.ServerName(m.From), s.ServerName(m.To)
	what := "moves from " + from + " to " + to
	switch {
	case m.From == "":
		what = "is added on " + to
	case m.To == "":
		what = "is removed from " + from
	}
	return Event{
		Time: now, Kind: EventMove, Database: cmp.Or(s.ByID(m.Database).Name, m.Database), Server: cmp.Or(to, from),
		Message: m.Mode + " " + what + ": " + reason,
	}
}

// MovesSince lists the replicas that are placed differently than in an earlier state.
func (s *State) MovesSince(before *State) []Move {
	var moves []Move
	for _, d := range s.Sorted() {
		if old := before.Database(d.Name); old != nil && old.ID == d.ID {
			moves = append(moves, movesBetween(old, d.Voters, d.Readers)...)
		}
	}
	return moves
}

// ServerName gives the name of a server, or its id when it is unknown.
func (s *State) ServerName(id string) string {
	if srv := s.Servers[id]; srv != nil {
		return srv.Name
	}
	return id
}
