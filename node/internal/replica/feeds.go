package replica

import (
	"sync"

	"graticule/replication/stream"
)

// feed is a secondary's copy that this server feeds.
type feed struct {
	Database, Subscriber string // ids
	Progress             *stream.Progress
}

// Feeds are the secondaries' copies that this server feeds now; a subscriber that
// connected again replaces its earlier feed.
type Feeds struct {
	mu  sync.Mutex
	all map[[2]string]feed
}

// add takes note of a feed until the function it gives is called.
func (f *Feeds) add(one feed) (end func()) {
	key := [2]string{one.Database, one.Subscriber}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = map[[2]string]feed{}
	}
	f.all[key] = one
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.all[key].Progress == one.Progress {
			delete(f.all, key)
		}
	}
}

func (f *Feeds) List() []feed {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := make([]feed, 0, len(f.all))
	for _, one := range f.all {
		out = append(out, one)
	}
	return out
}
