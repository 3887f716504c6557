package region

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/serf/serf"

	"graticule/transport"
)

const (
	seekFirst = 500 * time.Millisecond // pause after the first failure to reach a seed
	seekMost  = 10 * time.Second       // and the longest pause
)

// seeds lists the configured seeds without this server's own address.
func (d *Directory) seeds() []string {
	var out []string
	for _, s := range d.cfg.Seeds {
		if !d.ownSeed(s) && !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

func (d *Directory) ownSeed(seed string) bool {
	return seed == d.cfg.Self.Cluster || seed == d.cfg.Network.Addr()
}

// seek joins through one seed, and again whenever the seed is not among the
// living, for ever: that is what brings parts of a cluster together again that
// have forgotten each other.
func (d *Directory) seek(ctx context.Context, seed string) error {
	pause, first := seekFirst, true
	var cause transport.Cause
	var explaining sync.WaitGroup
	defer explaining.Wait()
	for ctx.Err() == nil {
		t := d.Topology()
		if d.met(ctx, t, seed) {
			d.seedTried(&first, true)
			pause = seekFirst
			look, stop := context.WithTimeout(ctx, seekMost) // a name may stand for more addresses by then
			select {
			case <-t.Changed():
			case <-look.Done():
			}
			stop()
			continue
		}
		err := d.join(ctx, seed)
		d.seedTried(&first, err == nil)
		explaining.Wait()
		if err == nil {
			if cause = ""; d.met(ctx, d.Topology(), seed) {
				continue
			}
		} else if ctx.Err() == nil {
			explaining.Go(func() { d.explain(ctx, seed, err, &cause) }) // beside the pause
		}
		if !wait(ctx, pause/2+rand.N(pause)) {
			return nil
		}
		pause = min(2*pause, seekMost)
	}
	return nil
}

// join exchanges the members with the servers at a seed's addresses. Serf joins one address at a time, so it is given
// only those that have answered: a lookup or a dead seed must not hold up the others.
func (d *Directory) join(ctx context.Context, seed string) error {
	all, err := d.cfg.Host.ResolveUDP(ctx, seed)
	if err != nil {
		return unreachable{seed, err}
	}
	errs := make([]error, len(all))
	var wg sync.WaitGroup
	for i, a := range all {
		wg.Go(func() { errs[i] = d.joinAt(ctx, a.String()) })
	}
	wg.Wait()
	if slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}

// joinAt finds out anew who runs at an address: a connection made to it earlier may be to a server that has left it.
func (d *Directory) joinAt(ctx context.Context, address string) error {
	peer, err := d.probe(ctx, address, dialLimit)
	if isTwin(err) {
		d.border.contest(address)
	}
	if err != nil {
		return unreachable{address, err}
	}
	if peer.Self {
		return nil
	}
	return d.exchange(ctx, peer.Server, address)
}

// unreachable is the failure of a probe.
type unreachable struct {
	address string
	error
}

// explain logs why a seed does not answer, unless that is the cause it was last time.
func (d *Directory) explain(ctx context.Context, seed string, err error, last *transport.Cause) {
	d.cfg.Logger.Debug("seed does not answer", "seed", seed, "error", err)
	failed, probed := errors.AsType[unreachable](err)
	n, ok := d.cfg.Network.(endpoint)
	if !ok || !probed {
		return
	}
	if p := n.Explain(ctx, failed.address, "", failed.error); p.Cause != *last && ctx.Err() == nil {
		*last = p.Cause
		d.cfg.Logger.Warn("a seed cannot be reached", "seed", seed, "cause", string(p.Cause), "detail", p.Detail)
	}
}

// exchange compares the members with a server.
func (d *Directory) exchange(ctx context.Context, server, address string) error {
	if d.serf.State() != serf.SerfAlive {
		return errors.New("this server is leaving")
	}
	address = server + "/" + address
	if _, err := d.serf.Memberlist().Join([]string{address}); err != nil {
		return err
	}
	select {
	case d.joining <- struct{}{}:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	defer func() { <-d.joining }()
	_, err := d.serf.Join([]string{address}, true)
	return err
}

// met tells whether the server at a seed's address is known and alive; all of them,
// where the seed is a name that stands for several.
func (d *Directory) met(ctx context.Context, t *Topology, seed string) bool {
	alive := map[string]bool{}
	for _, m := range t.Alive() {
		alive[m.Cluster] = true
	}
	if alive[seed] {
		return true
	}
	for _, m := range d.serf.Members() {
		if m.Status == serf.StatusAlive {
			alive[net.JoinHostPort(m.Addr.String(), strconv.Itoa(int(m.Port)))] = true
		}
	}
	all, err := d.cfg.Host.ResolveUDP(ctx, seed)
	return err == nil && !slices.ContainsFunc(all, func(a *net.UDPAddr) bool { return !alive[a.String()] })
}

func wait(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
