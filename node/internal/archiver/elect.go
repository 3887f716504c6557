package archiver

import (
	"slices"
	"time"

	"graticule/catalog"
)

const (
	// reportInterval is how often an uploader reports when nothing changes.
	reportInterval = 500 * time.Millisecond
	// takeOverAfter is the silence after which the second member takes over. Each further one waits takeOverStep longer.
	takeOverAfter = 2 * time.Second
	takeOverStep  = time.Second
)

// ranking returns the servers that may upload, the preferred one first: secondaries before primaries, and only those in
// regions that the database allows.
func ranking(state *catalog.State, d *catalog.Database) []string {
	all := slices.Concat(slices.Sorted(slices.Values(d.Readers)), slices.Sorted(slices.Values(d.Voters)))
	return slices.DeleteFunc(all, func(id string) bool { return state.Excludes(d, id) })
}

// view is what a member knows when it decides whether to upload.
type view struct {
	self     string
	ranking  []string
	current  bool                     // its replica has a state and keeps up
	running  bool                     // it uploads now
	founding bool                     // and that is the archive's first base
	age      time.Duration            // since it became a member
	silence  map[string]time.Duration // since each server last reported that it uploads without an error
}

// uploads decides it.
func (v view) uploads() bool {
	rank := slices.Index(v.ranking, v.self)
	if rank < 0 || !v.current {
		return false
	}
	if rank == 0 || v.founding { // a later base would lack the first commits
		return true
	}
	patience := takeOverAfter + time.Duration(rank-1)*takeOverStep
	for _, id := range v.ranking[:rank] {
		if silence, heard := v.silence[id]; heard && silence < patience {
			return false
		}
	}
	return v.running || v.age >= patience
}
