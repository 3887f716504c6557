package replica

import (
	"context"
	"slices"
	"sync"
	"time"

	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/region"
	"graticule/status"
)

const (
	// behindLook is how often a server looks whether one of its copies is.
	behindLook = time.Second
	// behindNamed is how many such databases gossip names; it stands for all when
	// there are more.
	behindNamed = 8
)

// behind tells whether drivers should rather read from another copy.
func (d *Replica) behind() bool {
	if d.halt.on() || !d.loaded() || d.Stalled() {
		return true
	}
	if d.Feed == nil {
		return d.Group.Silence() > d.n.Dynamic().MaxLag
	}
	lag := d.Feed.Lag()
	if !lag.Heard {
		lag.Silence = time.Since(d.since)
	}
	if c := d.source.Load(); c != nil && c.Open() && d.n.IsBehind(c.Server, d.Def.ID) { // and no other suits better
		return true
	}
	return lag.Silence > d.n.Dynamic().MaxLag
}

// Stalled reports whether this replica has known of a commit for longer than the lag limit without applying it. One
// that is merely cut off is not: it serves what it has.
func (d *Replica) Stalled() bool {
	if d.Feed != nil {
		return d.Feed.Lag().Behind > d.n.Dynamic().MaxLag
	}
	_, behind := d.Group.Lag()
	return behind > d.n.Dynamic().MaxLag
}

// Lagging reports whether clients should be routed to another replica.
func (d *Replica) Lagging() bool { return d.behind() }

// tellBehind has the others know which copies here are behind: whoever makes a routing
// table needs it, and asks nobody.
func (n *Set) tellBehind(ctx context.Context) {
	var told []string
	for local.Sleep(ctx, behindLook) {
		var names []string
		for _, d := range n.All() {
			if d.behind() {
				names = append(names, local.Short(d.Def.ID))
			}
		}
		if len(names) > behindNamed {
			names = []string{local.AllBehind}
		}
		if n.System.Stalled() {
			names = append(names, local.SystemGroup)
		}
		slices.Sort(names)
		if slices.Equal(names, told) {
			continue
		}
		if err := n.Members.Update(func(m *region.Member) { m.Behind = names }); err != nil {
			n.Log.Warn("cannot tell the others which copies are behind", "error", err)
			continue
		}
		told = names
	}
}

// IsBehind tells whether a server has said so of its copy of a database.
func IsBehind(m region.Member, database string) bool {
	return local.SaysBehind(m, database)
}

// HaltSecondary begins or ends the halt of a secondary here, and gives its state.
func (n *Set) HaltSecondary(name string, on bool) ([][]graph.Value, error) {
	state, _ := n.Catalog.State()
	def := state.Find(name)
	if def == nil {
		return nil, status.New(status.DatabaseNotFound, "22N51", "Database '%s' does not exist.", name)
	}
	d := n.Get(def.ID)
	if d == nil || d.role != "secondary" {
		return nil, status.New(status.ProcedureCallFailed, "50N42", "Database '%s' has no secondary on this server. Connect by bolt:// to a server that has one.", name)
	}
	d.halt.set(on)
	if on {
		return [][]graph.Value{{graph.String("paused")}}, nil
	}
	return [][]graph.Value{{graph.String("running")}}, nil
}

// halt keeps a secondary as it is. The zero value does not.
type halt struct {
	mu   sync.Mutex
	over chan struct{} // closes when it goes on; nil when it does
	feed *local.Feed   // the last one
}

func (h *halt) on() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.over != nil
}

// set begins or ends the halt.
func (h *halt) set(on bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case on && h.over == nil:
		h.over = make(chan struct{})
		if h.feed != nil {
			_ = h.feed.Close()
		}
	case !on && h.over != nil:
		close(h.over)
		h.over = nil
	}
}

// pass waits until there is no halt.
func (h *halt) pass(ctx context.Context) error {
	h.mu.Lock()
	over := h.over
	h.mu.Unlock()
	if over == nil {
		return nil
	}
	select {
	case <-over:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// fed notes the feed that a halt ends.
func (h *halt) fed(c *local.Feed) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.feed = c; h.over != nil {
		_ = c.Close()
	}
}
