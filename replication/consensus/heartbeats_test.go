package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"graticule/transport"
	"graticule/transport/transporttest"
)

// carrier is a server with members of several groups, whose heartbeats go together.
type carrier struct {
	heartbeats *Heartbeats
	groups     map[string]*Group
}

// groupDial dials the members of one group.
type groupDial struct {
	*transporttest.Host
	group string
}

func (d groupDial) Dial(ctx context.Context, server string) (net.Conn, error) {
	return d.Host.Dial(ctx, server, server, transport.Raft, []byte(d.group))
}

// counted counts the messages of heartbeats to a server.
type counted struct {
	Network
	messages *atomic.Int64
}

func (c counted) Dial(ctx context.Context, server string) (net.Conn, error) {
	conn, err := c.Network.Dial(ctx, server)
	return countedConn{conn, c.messages}, err
}

type countedConn struct {
	net.Conn
	messages *atomic.Int64
}

func (c countedConn) Write(b []byte) (int, error) { c.messages.Add(1); return c.Conn.Write(b) }

// carriers starts three servers with members of several groups, on the disks that disk makes.
func carriers(t *testing.T, together *atomic.Int64, groups int, disk func() vfs.FS) []*carrier {
	return carriersOn(t, groups, disk, func(n Network, group string) Network {
		if group == "heartbeats" {
			return counted{n, together}
		}
		return n
	})
}

// carriersOn is carriers with the network of each group, and of "heartbeats", wrapped.
func carriersOn(t *testing.T, groups int, disk func() vfs.FS, wrap func(Network, string) Network) (all []*carrier) {
	servers := []string{"a", "b", "c"}
	net := transporttest.New(1)
	for _, s := range servers {
		h := net.Join(s, s)
		t.Cleanup(func() { h.Close() })
		c := &carrier{groups: map[string]*Group{}}
		c.heartbeats = NewHeartbeats(wrap(groupDial{h, "heartbeats"}, "heartbeats"), s, func(group string) *Group { return c.groups[group] }, slog.New(slog.DiscardHandler))
		t.Cleanup(func() { c.heartbeats.Close() })
		logs, err := OpenLogDB(LogConfig{Dir: "raft", FS: disk()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { logs.Close() })
		for i := range groups {
			name := fmt.Sprint("group-", i)
			g, err := Open(Config{Group: name, Server: s, Log: logs, Dir: t.TempDir(), Machine: &journal{}, Network: wrap(groupDial{h, name}, name), Heartbeats: c.heartbeats})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { g.Close() })
			c.groups[name] = g
		}
		all = append(all, c)
		h.Handle(transport.Raft, func(_ context.Context, head []byte, conn transport.Conn) {
			if string(head) == "heartbeats" {
				c.heartbeats.ServeConn(conn)
			} else {
				c.groups[string(head)].ServeConn(conn)
			}
		})
	}
	for i := range groups {
		for _, c := range all {
			if err := c.groups[fmt.Sprint("group-", i)].Bootstrap(servers); err != nil {
				t.Fatal(err)
			}
		}
	}
	time.Sleep(5 * time.Second)
	return all
}

// Groups in which nothing happens keep their leaders with few messages.
func TestGroupsShareHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const groups = 12
		var together atomic.Int64
		all := carriers(t, &together, groups, func() vfs.FS { return vfs.NewMem() })
		terms := func() (out [groups]uint64) {
			for i := range groups {
				leaders := 0
				for _, c := range all {
					if term, leads := c.groups[fmt.Sprint("group-", i)].LeaderReady(); leads {
						out[i] = term
						leaders++
					}
				}
				if leaders != 1 {
					t.Fatalf("group %d has %d leaders", i, leaders)
				}
			}
			return out
		}
		before, sent := terms(), together.Load()
		time.Sleep(time.Minute)
		if after := terms(); after != before {
			t.Errorf("terms went from %v to %v while nothing happened", before, after)
		}
		// There are six ways between servers.
		if rate := float64(together.Load()-sent) / 60 / 6; rate < 5 || rate > float64(time.Second/heartbeatsEvery) {
			t.Errorf("%.1f messages a second from one server to another", rate)
		}
	})
}

// A leader stays one while its followers store a large entry, unless their disks hang.
func TestALargeEntryLeavesTheLeader(t *testing.T) {
	for _, c := range []struct {
		takes time.Duration
		stays bool
	}{{time.Second, true}, {4 * time.Second, false}} {
		synctest.Test(t, func(t *testing.T) {
			var together atomic.Int64
			var takes atomic.Int64
			var leader *Group
			for _, s := range carriers(t, &together, 1, func() vfs.FS { return slowDisk{vfs.NewMem(), &takes} }) {
				if g := s.groups["group-0"]; g.raft.State() == raft.Leader {
					leader = g
				}
			}
			term := leader.Term()
			takes.Store(int64(c.takes))
			_, _, _ = leader.Propose(make([]byte, 16<<20)).Wait(t.Context())
			if stayed := leader.Term() == term && leader.raft.State() == raft.Leader; stayed != c.stays {
				t.Errorf("writes take %v: the leader stayed: %v", c.takes, stayed)
			}
		})
	}
}

// A group that does not answer, or is not there, has no other one wait.
func TestABusyGroupHoldsNoHeartbeatUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := transporttest.New(1)
		log := slog.New(slog.DiscardHandler)
		here, there := net.Join("a", "a"), net.Join("b", "b")
		defer here.Close()
		defer there.Close()
		asking := NewHeartbeats(groupDial{here, ""}, "a", nil, log)
		defer asking.Close()
		members := map[string]*Group{"quick": {wire: newWire(nil, "b", nil)}, "busy": {wire: newWire(nil, "b", nil)}}
		answering := NewHeartbeats(groupDial{there, ""}, "b", func(group string) *Group { return members[group] }, log)
		defer answering.Close()
		there.Handle(transport.Raft, func(_ context.Context, _ []byte, c transport.Conn) { answering.ServeConn(c) })
		go func() {
			m := <-members["quick"].wire.in
			q := m.Command.(*raft.AppendEntriesRequest)
			m.Respond(&raft.AppendEntriesResponse{Term: q.Term, Success: string(q.Leader) == "a"}, nil)
		}()
		ends := map[string]chan error{"quick": make(chan error, 1), "busy": make(chan error, 1), "unknown": make(chan error, 1)}
		for group, end := range ends {
			go func() {
				var a raft.AppendEntriesResponse
				err := asking.send("b", group, &raft.AppendEntriesRequest{Term: 7}, &a, nil)
				if err == nil && (a.Term != 7 || !a.Success) {
					err = fmt.Errorf("answered with %+v", a)
				}
				end <- err
			}()
		}
		began := time.Now()
		if err := <-ends["quick"]; err != nil {
			t.Error(err)
		}
		for _, group := range []string{"busy", "unknown"} {
			if err := <-ends[group]; !errors.Is(err, errNoHeartbeat) {
				t.Errorf("%s: %v", group, err)
			}
		}
		if took := time.Since(began); took > 2*(heartbeatsEvery+heartbeatPatience) {
			t.Errorf("it took %v", took)
		}
	})
}
