package consensus

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// processor is shared by all servers of a test, and sends their messages one after the other.
type processor struct {
	turn chan struct{}
	cost atomic.Int64 // of a message, as time.Duration
}

type starvedNetwork struct {
	Network
	p *processor
}

func (n starvedNetwork) Dial(ctx context.Context, server string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, server)
	return starvedConn{conn, n.p}, err
}

type starvedConn struct {
	net.Conn
	p *processor
}

func (c starvedConn) Write(b []byte) (int, error) {
	c.p.turn <- struct{}{}
	time.Sleep(time.Duration(c.p.cost.Load()))
	<-c.p.turn
	return c.Conn.Write(b)
}

func TestManyGroupsRecoverFromAStallOnAStarvedMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const groups, cost = 80, 5 * time.Millisecond // one round of all campaigns takes three election timeouts
		p := &processor{turn: make(chan struct{}, 1)}
		all := carriersOn(t, groups, func() vfs.FS { return vfs.NewMem() }, func(n Network, _ string) Network {
			return starvedNetwork{n, p}
		})
		defer func() { // the clock stops with the test, so no message may still be taking its time
			p.cost.Store(0)
			p.turn <- struct{}{}
			<-p.turn
		}()
		led := func() (n int, terms uint64) {
			for _, c := range all {
				for _, g := range c.groups {
					if term, leads := g.LeaderReady(); leads {
						n, terms = n+1, terms+term
					}
				}
			}
			return n, terms
		}
		p.cost.Store(int64(cost))
		p.turn <- struct{}{}
		time.Sleep(2 * time.Second)
		if n, _ := led(); n != 0 {
			t.Errorf("%d groups are led during the stall", n)
		}
		<-p.turn
		time.Sleep(15 * time.Second)
		n, before := led()
		time.Sleep(overloadFor) // the timeouts are the usual ones again
		if _, after := led(); n != groups || after != before {
			t.Errorf("%d of %d groups are led; the sum of their terms went from %d to %d", n, groups, before, after)
		}
	})
}
