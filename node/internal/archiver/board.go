package archiver

import (
	"sync"
	"sync/atomic"
	"time"

	"graticule/replication/archive"
)

// Report is what an uploader knows of its archive.
type Report struct {
	Server string `json:"server"`
	URI    string `json:"uri"`

	Started  bool      `json:"started"`  // commits from now on will be restorable
	Archived uint64    `json:"archived"` // the last index that was uploaded
	Until    time.Time `json:"until"`    // of the last commit in the archive
	// Unconfirmed counts the last of the archived entries whose loss would not be noticed yet.
	Unconfirmed uint64 `json:"unconfirmed,omitzero"`

	// Restorable is set once a base leads to Archived. First and From describe the oldest base.
	Restorable bool           `json:"restorable"`
	First      uint64         `json:"first"`
	From       time.Time      `json:"from"`
	Gaps       []archive.Span `json:"gaps,omitempty"` // the newest gapsReported breaks

	// Untried is set until the uploader has uploaded what was due when it began or resumed.
	Untried bool   `json:"untried,omitzero"`
	Error   string `json:"error,omitempty"`   // why it does not upload
	Warning string `json:"warning,omitempty"` // why it does not delete
}

const gapsReported = 20

// confirmed returns the index after which the log is still needed.
func (r Report) confirmed() uint64 { return r.Archived - min(r.Unconfirmed, r.Archived) }

// untried reports whether the absence of an error says nothing yet: reading an archive does not prove that it takes writes.
func (r Report) untried() bool { return r.Error == "" && (!r.Started || r.Untried) }

// Status is what one member knows of its archive.
type Status struct {
	Report
	// Lag is for how long a commit of this replica has been waiting for the archive.
	Lag time.Duration `json:"lag"`
	// Heard is false until an uploader has reported, and when the last one has fallen silent.
	Heard bool `json:"heard"`
}

// board holds the reports that one member has received.
type board struct {
	uri      string
	uploader atomic.Pointer[uploader] // of this member; nil while another one uploads

	mu        sync.Mutex
	latest    Report // of a healthy uploader, if there is one
	received  time.Time
	healthy   map[string]time.Time // when each server last reported no error
	archived  uint64
	confirmed uint64

	waiting uint64    // an applied index that is not archived
	since   time.Time // when that was noticed; zero if there is none
}

func newBoard(uri string) *board {
	return &board{uri: uri, latest: Report{URI: uri}, healthy: map[string]time.Time{}}
}

func (b *board) post(r Report, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r.URI != b.uri { // of a server whose catalog is older or newer
		return
	}
	b.archived, b.confirmed = max(b.archived, r.Archived), max(b.confirmed, r.confirmed())
	if r.Error == "" {
		b.healthy[r.Server] = now
	}
	if r.untried() { // a known failure still stands
		r.Error = b.latest.Error
	}
	better := r.Error == "" && (r.Started || !b.latest.Started) || b.latest.Error != "" && r.Archived >= b.latest.Archived
	if better || r.Server == b.latest.Server || now.Sub(b.received) > takeOverAfter {
		if b.latest.Started && !r.Started { // it has not read the archive yet
			known := b.latest
			known.Server, known.Error = r.Server, r.Error
			r = known
		}
		b.latest, b.received = r, now
	}
}

// observe notes how far the replica is, from which the lag follows without comparing two servers' clocks.
func (b *board) observe(applied uint64, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.waiting <= b.archived {
		if b.waiting, b.since = applied, now; applied <= b.archived {
			b.since = time.Time{}
		}
	}
}

func (b *board) status(now time.Time) Status {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := Status{Report: b.latest, Heard: now.Sub(b.received) < 5*takeOverAfter}
	if s.Archived, s.Unconfirmed = b.archived, b.archived-b.confirmed; b.waiting > b.archived {
		s.Lag = now.Sub(b.since)
	}
	return s
}

func (b *board) silence(now time.Time) map[string]time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	silence := make(map[string]time.Duration, len(b.healthy))
	for id, at := range b.healthy {
		silence[id] = now.Sub(at)
	}
	return silence
}
