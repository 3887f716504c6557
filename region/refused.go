package region

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"graticule/transport"
)

// A server that is connected to one process of an id refuses a second one, which therefore cannot gossip or hold the
// vote of conflict.go. It counts who admits it instead.

// refusalPatience is how long a process that has run for uptime bears refusals before it counts. Where two processes are
// each admitted by some, the younger thus stops first, and the older is then admitted by all.
func refusalPatience(uptime time.Duration) time.Duration {
	return min(time.Second+uptime/4, 10*time.Second)
}

// countRefusals decides from the results of probes. A tie stops both processes, which is safe.
func countRefusals(answers []sighting) voteResult {
	balance, refused := 0, false
	for _, a := range answers {
		switch {
		case errors.Is(a.err, transport.ErrRefused):
			balance, refused = balance-1, true
		case a.Process != "" && !a.Self: // older releases admit any number of processes
			balance++
		}
	}
	if refused && balance <= 0 {
		return voteStop
	}
	return voteStay
}

// heedRefusals returns ErrConflict when the other servers keep another process with this server's id.
func (d *Directory) heedRefusals(ctx context.Context) error {
	for {
		var refuser string
		select {
		case refuser = <-d.refusers:
		case <-ctx.Done():
			return nil
		}
		if !wait(ctx, refusalPatience(time.Since(d.discovery.began))) {
			return nil
		}
		addresses := []string{refuser}
		for range len(d.refusers) {
			addresses = append(addresses, <-d.refusers)
		}
		for _, m := range d.Topology().Members() {
			if m.ID != d.cfg.Self.ID && m.State != Left {
				addresses = append(addresses, d.Announced(m.ID))
			}
		}
		addresses = slices.Compact(slices.Sorted(slices.Values(addresses)))
		answers := make([]sighting, len(addresses))
		var wg sync.WaitGroup
		for i, address := range addresses {
			wg.Go(func() { answers[i].Peer, answers[i].err = d.probe(ctx, address, dialLimit) })
		}
		if wg.Wait(); ctx.Err() == nil && countRefusals(answers) == voteStop {
			i := slices.IndexFunc(answers, func(a sighting) bool { return errors.Is(a.err, transport.ErrRefused) })
			d.cfg.Logger.Error("the cluster keeps another process with this server's id", "error", answers[i].err)
			return d.withdraw()
		}
	}
}

// withdraw ends gossip without a farewell, which would be taken for the other process's.
func (d *Directory) withdraw() error {
	if err := d.serf.Shutdown(); err != nil {
		return fmt.Errorf("%w (stop gossip: %w)", ErrConflict, err)
	}
	return ErrConflict
}
