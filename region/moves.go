package region

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/serf/serf"

	"graticule/transport"
)

// memberlist takes a new address, and with it new tags, only for a member that is dead or has left. A server that
// returns elsewhere before it was missed is neither, because gossip goes by server id and still reaches it. So whoever
// hears of a second address for a server makes sure that no other process runs at the recorded one, and then says
// farewell for the process that did.

const (
	probeLimit = 2 * time.Second // for a process to answer at an address
	// announceRounds is for how many seconds a server that has moved goes on correcting the others.
	announceRounds = 10
)

// errElsewhere keeps memberlist from taking this server's old address for a conflict.
var errElsewhere = errors.New("this server is not there, or not any more")

// claims holds, by server, the last address that gossip told of and that is not the recorded one.
type claims struct {
	mu      sync.Mutex
	pending map[string]string
	busy    map[string]bool
	added   chan struct{}
}

func (c *claims) add(server, address string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending[server] = address
	offer(c.added, struct{}{})
}

// take returns the claims of the servers that nobody is looking into, and marks those as busy until done.
func (c *claims) take() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	taken := map[string]string{}
	for server, address := range c.pending {
		if !c.busy[server] {
			taken[server], c.busy[server] = address, true
			delete(c.pending, server)
		}
	}
	return taken
}

func (c *claims) done(server string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.busy, server)
	offer(c.added, struct{}{})
}

// offer sends v unless c is full.
func offer[T any](c chan T, v T) {
	select {
	case c <- v:
	default:
	}
}

// heard notes the address in news of a living server. Gossip calls it under its locks.
func (b *border) heard(m *serf.Member) error {
	at := gossipAddress(m)
	if m.Name == b.self && at != b.address {
		b.claims.add(m.Name, at)
		return errElsewhere
	}
	if known, ok := b.met.Load(m.Name); ok && known != at {
		b.claims.add(m.Name, at)
	}
	return nil
}

// Announced returns the IP address and port to which a server resolved its advertised address when it started.
func (d *Directory) Announced(server string) string {
	at, _ := d.border.met.Load(server)
	address, _ := at.(string)
	return address
}

// followMoves looks into each claim until ctx ends.
func (d *Directory) followMoves(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		select {
		case <-d.border.claims.added:
		case <-ctx.Done():
			return nil
		}
		for server, address := range d.border.claims.take() {
			wg.Go(func() {
				defer d.border.claims.done(server)
				if server == d.cfg.Self.ID {
					d.announceMove(ctx, address)
				} else if err := d.followMove(ctx, server, address); err != nil && ctx.Err() == nil {
					d.cfg.Logger.Debug("a server's new address is not taken", "server", server, "addr", address, "error", err)
				}
				wait(ctx, d.cfg.ProbeInterval/2) // a rumour comes again with each round of gossip
			})
		}
	}
}

// probe reports who runs at exactly that address.
func (d *Directory) probe(ctx context.Context, address string, limit time.Duration) (transport.Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if p, ok := d.cfg.Network.(prober); ok {
		return p.Probe(ctx, address, "")
	}
	c, err := d.cfg.Network.DialDedicated(ctx, address, "", transport.Gossip, nil)
	if err != nil {
		return transport.Peer{}, err
	}
	defer c.Close()
	return transport.Peer{Server: c.Peer(), Self: c.Peer() == d.cfg.Self.ID}, nil
}

// sighting is the result of a probe.
type sighting struct {
	transport.Peer
	err error
}

// mayBeTwo reports whether the process at a server's recorded address must be assumed to be another than the one at its
// claimed address.
func mayBeTwo(server string, recorded, claimed sighting) bool {
	if errors.Is(recorded.err, transport.ErrDuplicate) || errors.Is(claimed.err, transport.ErrDuplicate) {
		return true
	}
	return recorded.Server == server && (recorded.Process == "" || claimed.Server == server && claimed.Process != recorded.Process)
}

// followMove replaces this server's record of another one, if that says itself that it is elsewhere.
func (d *Directory) followMove(ctx context.Context, server, claim string) error {
	held, err := d.ownRecord(ctx, server)
	if err != nil || held.address() == claim {
		return err
	}
	var recorded, claimed sighting
	var wg sync.WaitGroup
	wg.Go(func() { recorded.Peer, recorded.err = d.probe(ctx, held.address(), probeLimit) })
	claimed.Peer, claimed.err = d.probe(ctx, claim, dialLimit) // also ends the connections to a process that is gone
	wg.Wait()
	if mayBeTwo(server, recorded, claimed) {
		return errors.New("another process may run at the recorded address")
	}
	own, err := d.recordAt(ctx, server, claim, server)
	if err != nil || own.address() == held.address() {
		return err
	}
	probed := held.address()
	if held, err = d.ownRecord(ctx, server); err != nil || held.address() != probed {
		return err
	}
	if held.blocks(own.address()) {
		d.cfg.Logger.Info("server has moved", "server", server, "from", probed, "to", own.address())
		// The server hears it first, so that its refutation outranks the farewell wherever both arrive.
		_ = d.gossip.send(held.farewell(), server, claim)
		d.gossip.receive(probed, held.farewell())
		wait(ctx, d.cfg.ProbeInterval/20) // memberlist handles packets in the background
	}
	return d.exchange(ctx, server, claim)
}

// announceMove looks into an address at which others believe this server to be. If no other process of this server runs
// there, it corrects them: releases before 0.4 do not do that themselves.
func (d *Directory) announceMove(ctx context.Context, old string) {
	if d.runsAt(ctx, old) {
		d.border.contest(old)
		return
	}
	for range announceRounds {
		members := d.Topology().Alive()
		stale := make([]bool, len(members))
		var wg sync.WaitGroup
		for i, m := range members {
			if m.ID != d.cfg.Self.ID {
				wg.Go(func() { stale[i] = d.correct(ctx, m.ID, old) })
			}
		}
		wg.Wait()
		if !slices.Contains(stale, true) || !wait(ctx, time.Second) {
			return
		}
	}
}

// correct tells a server where this one is, and reports whether it had the old address.
func (d *Directory) correct(ctx context.Context, holder, old string) bool {
	at := d.Announced(holder)
	held, err := d.recordAt(ctx, holder, at, d.cfg.Self.ID)
	if err != nil || held.address() != old {
		return false
	}
	if held.blocks(d.border.address) {
		d.gossip.receive(at, held.farewell())
		_ = d.gossip.send(held.farewell(), holder, at) // the next round finds out
		wait(ctx, d.cfg.ProbeInterval/20)
	}
	_ = d.exchange(ctx, holder, at) // likewise
	return true
}
