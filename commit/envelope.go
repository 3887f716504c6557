package commit

import (
	"time"

	"graticule/replication"
)

// Stamp tells the door the time to give entries, and the cluster's format level. It must precede the first entry.
// Without it entries get the time of NewDoor, which also measures reservations, and no log begins to be tracked.
func (d *Door) Stamp(wall func() time.Time, level func() replication.FormatLevel) {
	d.wall, d.level = wall, level
}

// Envelope returns the envelope for an entry of the term in which this leader is ready: with the time, and with the tag
// of the history that the entry continues.
func (d *Door) Envelope(kind replication.EntryKind, term uint64, payload []byte) replication.Envelope {
	env := replication.Envelope{Kind: kind, Term: term, Time: d.wall().UnixNano(), Payload: payload}
	if h := d.store.History(); h.Tracked() || d.level != nil && d.level() >= replication.Level4 {
		env.History = h.Tag(term, d.nonce)
	}
	return env
}
