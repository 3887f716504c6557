package region

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/serf/serf"

	"graticule/transport"
)

// ghostLife is for how many seconds the others may take a killed server for alive.
const ghostLife = 10

// errElsewhere keeps gossip from taking this server for its own double.
var errElsewhere = errors.New("this server is not there, or not any more")

// ghost looks at news of a server with this server's id at another address. It may be a
// double, started on a copy of the data folder: gossip then shuts out the one that fewer
// know. Or it is where this server was before it was killed, which the others have not
// noticed yet; they would shut out the living one.
func (b *border) ghost(m *serf.Member) error {
	at := gossipAddress(m)
	if at == b.address {
		return nil
	}
	if b.double.Load() {
		b.contest()
		return nil
	}
	select {
	case b.elsewhere <- at:
	default: // it is being looked for
	}
	return errElsewhere
}

// lookElsewhere finds out which of both it is, and asks others again until they know.
func (d *Directory) lookElsewhere(ctx context.Context) error {
	for {
		var at string
		select {
		case at = <-d.border.elsewhere:
		case <-ctx.Done():
			return nil
		}
		look, stop := context.WithTimeout(ctx, dialLimit)
		c, err := d.cfg.Network.Dial(look, at, d.cfg.Self.ID, transport.Gossip, nil)
		stop()
		again := ghostLife
		if err == nil {
			c.Reset()
			d.border.double.Store(true)
			again = 1
		}
		for range again {
			d.meet(ctx)
			if !wait(ctx, time.Second) {
				return nil
			}
		}
	}
}

// meet compares the members with another server.
func (d *Directory) meet(ctx context.Context) {
	for _, m := range d.Topology().Alive() {
		if m.ID != d.cfg.Self.ID && d.join(ctx, m.Cluster) == nil {
			return
		}
	}
}
