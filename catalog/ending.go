package catalog

import (
	"slices"
	"strings"

	"graticule/replication"
)

// endingsMax bounds State.Endings. The oldest are given up.
const endingsMax = 256

// Ending is an archive that a change of the catalog has left without a writer, and that has yet to be marked as such.
type Ending struct {
	URI         string `json:"uri"`
	Cluster     string `json:"cluster"`
	ID          string `json:"id"` // of the database; that of the cluster for system
	Name        string `json:"name"`
	Incarnation uint64 `json:"incarnation"`
	Reason      string `json:"reason"` // completes "because"
	Time        int64  `json:"time"`   // Unix nanoseconds
}

// EndingsSince returns the archives that were written in an earlier state and are not in this one.
func (s *State) EndingsSince(before *State, now int64) (all []Ending) {
	if before.Cluster != s.Cluster { // a clone never had them
		return nil
	}
	check := func(was, is *Database) {
		e := Ending{URI: was.Archive.URI, Cluster: s.Cluster, ID: was.ID, Name: was.Name, Incarnation: was.Incarnation, Time: now}
		switch {
		case was == is || e.URI == "" || was.IsStandby():
			return
		case is == nil:
			e.Reason = "it was dropped"
		case is.ID != was.ID:
			e.Reason = "it was replaced or recreated"
		case is.Archive.URI == e.URI:
			return
		case is.Archive.URI == "":
			e.Reason = "its archiveURI was removed"
		default:
			e.Reason = "it has another archiveURI"
		}
		all = append(all, e)
	}
	for key, was := range before.Databases {
		if was.Archive.URI != "" {
			check(was, s.Databases[key])
		}
	}
	check(before.systemAsDatabase(), s.systemAsDatabase())
	slices.SortFunc(all, func(a, b Ending) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func (s *State) systemAsDatabase() *Database {
	return &Database{ID: s.Cluster, Name: "system", Archive: s.SystemArchive}
}

// trackEndings updates Endings after a command. The level is that of this same log, so all replicas agree on it.
func (s *State) trackEndings(before *State, c *Command, now int64) {
	affects := c.CreateDatabase != nil || c.AlterDatabase != nil || c.DropDatabase != "" || c.SystemArchive != nil
	if s.Level() < replication.Level4 || !affects && c.Ended == nil && c.Clone == "" {
		return
	}
	all := slices.DeleteFunc(slices.Concat(s.Endings, s.EndingsSince(before, now)), func(e Ending) bool {
		writer := s.Database(e.Name)
		if e.ID == s.Cluster {
			writer = s.systemAsDatabase()
		}
		resumed := writer != nil && writer.ID == e.ID && writer.Archive.URI == e.URI
		return resumed || e.Cluster != s.Cluster || c.Ended != nil && e == *c.Ended
	})
	if s.Endings = nil; len(all) > 0 {
		s.Endings = all[max(0, len(all)-endingsMax):]
	}
}

// ReadOnlyReason completes "it is read only:".
func (d *Database) ReadOnlyReason() string {
	if d.Fenced {
		return "a standby was promoted, and has fenced it through its archive"
	}
	return "it was altered to SET ACCESS READ ONLY"
}
