package generation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"
)

// interval is how often the counter rises under writes, and so about the youngest copy that is detected.
const interval = 5 * time.Second

// catalogGroup is the group that says which others there are. Until it has caught up, a restored server abstains in all.
const catalogGroup = "system"

// ErrRefused means that a server was reached and would not say what it remembers.
var ErrRefused = errors.New("the server does not exchange generations")

// Record is what a server stores.
type Record struct {
	Own        uint64            `json:"own"`
	Peers      map[string]uint64 `json:"peers,omitempty"`      // the last generation of each other server, by id
	Abstaining []string          `json:"abstaining,omitempty"` // groups that have not caught up since a restore
}

// Server is what a Tracker needs from the server it belongs to.
type Server interface {
	// Peers returns the ids of the servers that are up, and a channel that is closed when those may have changed.
	Peers() ([]string, <-chan struct{})
	// Exchange announces a generation to a peer, unless it is 0, and returns the one that the peer remembered.
	Exchange(ctx context.Context, peer string, generation uint64) (uint64, error)
	// Groups returns the ids of the databases in whose Raft group the server may have a vote, open or not.
	Groups() []string
	// CaughtUp reports whether a group has caught up since the start.
	CaughtUp(group string) bool
	// Duplicated reports whether another process is known to run on a copy of the data folder, or on its original.
	Duplicated() bool
	// Save stores a record durably.
	Save(Record) error
	// Restored is called once, when a peer shows that the data folder is an older copy.
	Restored(peer string)
}

type answer int

const (
	unasked answer = iota
	refused
	compared
)

// Tracker keeps the generations. A nil Tracker never abstains.
type Tracker struct {
	server  Server
	started uint64 // the generation that the folder had at the start

	saving sync.Mutex // orders writes of the record
	mu     sync.Mutex
	record Record
	dirty  bool   // the record differs from the stored one
	saved  uint64 // the highest generation on disk
	wrote  bool   // the log was written since the generation last rose
	found  bool   // the restore was detected in this run
	asked  map[string]answer
	told   map[string]uint64
}

// New returns the tracker of a server that has read its record.
func New(server Server, r Record) *Tracker {
	if r.Peers == nil {
		r.Peers = map[string]uint64{}
	}
	return &Tracker{
		server: server, started: r.Own, saved: r.Own, record: r, wrote: true,
		asked: map[string]answer{}, told: map[string]uint64{},
	}
}

// Reset forgets the other servers and any restore, in a cluster whose servers all start from copies of their folders.
func (t *Tracker) Reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.record.Peers, t.record.Abstaining, t.dirty = map[string]uint64{}, nil, true
}

// Wrote notes a write of the Raft log.
func (t *Tracker) Wrote() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.wrote = true
}

// Remember serves a peer's Exchange.
func (t *Tracker) Remember(peer string, generation uint64) (before uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if before = t.record.Peers[peer]; generation > before {
		t.record.Peers[peer], t.dirty = generation, true
	}
	return before
}

// MustAbstain reports whether this server must stay out of an election of a group in which a peer takes part. The
// first time it asks that peer, who may be the only one to know of a restore.
func (t *Tracker) MustAbstain(ctx context.Context, group, peer string) bool {
	if t == nil {
		return false
	}
	if t.answerOf(peer) == unasked {
		t.compare(ctx, peer)
	}
	// Of two processes with one id, each lacks what the other has acknowledged, as an older folder does.
	return t.answerOf(peer) == unasked || t.Abstains(group) || t.server.Duplicated()
}

// Abstains reports whether a group has yet to catch up after a restore.
func (t *Tracker) Abstains(group string) bool {
	if t == nil {
		return false
	}
	t.mu.Lock()
	listed := slices.Contains(t.record.Abstaining, group) || slices.Contains(t.record.Abstaining, catalogGroup)
	t.mu.Unlock()
	return listed && !t.server.CaughtUp(group)
}

// CatalogCaughtUp reports whether the catalog is newer than any copy of the data folder that the server may run on.
func (t *Tracker) CatalogCaughtUp() bool { return t == nil || t.server.CaughtUp(catalogGroup) }

func (t *Tracker) answerOf(peer string) answer {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.asked[peer]
}

// compare asks what a peer remembers. Nothing is announced to it before, so its answer is about earlier runs.
func (t *Tracker) compare(ctx context.Context, peer string) {
	remembered, err := t.server.Exchange(ctx, peer, 0)
	t.mu.Lock()
	restored := false
	switch {
	case t.asked[peer] == compared: // by another caller, and this answer may already be about this run
	case errors.Is(err, ErrRefused):
		t.asked[peer] = refused
	case err == nil:
		t.asked[peer] = compared
		if restored = remembered > t.started && !t.found; restored {
			t.found, t.record.Abstaining = true, []string{catalogGroup}
		}
		if remembered > t.record.Own {
			t.record.Own = remembered
		}
		t.dirty = t.dirty || remembered > t.started
	}
	t.mu.Unlock()
	if restored {
		t.server.Restored(peer)
		t.save()
	}
}

// Run exchanges generations until ctx ends.
func (t *Tracker) Run(ctx context.Context) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	defer t.save()
	for rise := true; ; {
		peers, changed := t.server.Peers()
		rise = !t.step(ctx, peers, rise) && rise
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-tick.C:
			rise = true
		}
	}
}

// step compares with new peers, and reports whether any has been compared with. Only then may the generation rise:
// a restored server that is alone would otherwise overtake what the others remember.
func (t *Tracker) step(ctx context.Context, peers []string, rise bool) bool {
	each(peers, func(peer string) {
		if a := t.answerOf(peer); a == unasked || a == refused && rise {
			t.compare(ctx, peer)
		}
	})
	peers = slices.DeleteFunc(slices.Clone(peers), func(peer string) bool { return t.answerOf(peer) != compared })
	if rise {
		t.advance(len(peers) > 0)
		t.save()
	}
	each(peers, func(peer string) { t.announce(ctx, peer) })
	return len(peers) > 0
}

// advance raises the generation after writes, and ends the abstention of groups that have caught up or are gone.
func (t *Tracker) advance(witnessed bool) {
	t.mu.Lock()
	listed := slices.Clone(t.record.Abstaining)
	t.mu.Unlock()
	left := t.stillAbstaining(listed)
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Equal(left, listed) && slices.Equal(listed, t.record.Abstaining) {
		t.record.Abstaining, t.dirty = left, true
	}
	if witnessed && t.wrote {
		t.record.Own, t.wrote, t.dirty = t.record.Own+1, false, true
	}
}

func (t *Tracker) stillAbstaining(listed []string) []string {
	if len(listed) == 0 {
		return nil
	}
	all := slices.Contains(listed, catalogGroup)
	if all && !t.server.CaughtUp(catalogGroup) {
		return listed
	}
	return slices.DeleteFunc(t.server.Groups(), func(group string) bool {
		return !all && !slices.Contains(listed, group) || t.server.CaughtUp(group)
	})
}

// save stores the record if it has changed. After a failure, as on a full disk, the next call tries again.
func (t *Tracker) save() {
	t.saving.Lock()
	defer t.saving.Unlock()
	t.mu.Lock()
	r := Record{t.record.Own, maps.Clone(t.record.Peers), slices.Clone(t.record.Abstaining)}
	dirty := t.dirty
	t.dirty = false
	t.mu.Unlock()
	if !dirty {
		return
	}
	err := t.server.Save(r)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil {
		t.dirty = true
		return
	}
	t.saved = r.Own
}

func (t *Tracker) announce(ctx context.Context, peer string) {
	t.mu.Lock()
	generation, told := t.saved, t.told[peer]
	t.mu.Unlock()
	if generation <= told {
		return
	}
	if _, err := t.server.Exchange(ctx, peer, generation); err == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.told[peer] = generation
	}
}

func each(peers []string, do func(peer string)) {
	var wg sync.WaitGroup
	for _, peer := range peers {
		wg.Go(func() { do(peer) })
	}
	wg.Wait()
}
