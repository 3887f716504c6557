package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
)

// WatchDisk watches the free space of the disk that holds the data folder.
func (n *Set) WatchDisk(group *errgroup.Group, work context.Context) (func(), error) {
	if err := durable.Folder(n.Config.DataDir); err != nil {
		return nil, fmt.Errorf("make data folder: %w", err)
	}
	var err error
	n.Room, err = room.Open(room.Config{Dir: n.Config.DataDir, Low: n.Config.DiskLow, Reserve: n.Config.DiskReserve, Logger: n.Log, Changed: func(error) {
		select {
		case n.roomed <- struct{}{}:
		default: // one is waiting
		}
	}})
	if err != nil {
		return nil, err
	}
	group.Go(func() error { n.Room.Run(work); return nil })
	group.Go(func() error { n.makeWay(work); return nil })
	return nil, nil
}

// wayInterval is how often a leader whose disk is full or slow looks for a member
// that can lead.
const wayInterval = time.Second

// makeWay hands leadership of every group to members that have room and a disk at
// its usual pace, while this server has not.
func (n *Set) makeWay(ctx context.Context) {
	look := time.NewTicker(wayInterval)
	defer look.Stop()
	for {
		full := n.Room.Err() != nil
		for name, g := range n.groups() {
			if full || g.Slow() {
				n.makeWayIn(ctx, name, g)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-n.roomed:
		case <-look.C:
		}
	}
}

// groups gives this server's member of each raft group by the database's name.
func (n *Set) groups() map[string]*consensus.Group {
	n.mu.Lock()
	defer n.mu.Unlock()
	out := map[string]*consensus.Group{}
	for _, d := range n.databases {
		if d.Group != nil {
			out[d.Def.Name] = d.Group
		}
	}
	if g := n.System.Group(); g != nil {
		out[local.SystemGroup] = g
	}
	return out
}

func (n *Set) makeWayIn(ctx context.Context, database string, g *consensus.Group) {
	if !g.IsLeader() {
		return
	}
	for _, id := range g.Voters() {
		if id == n.ID {
			continue
		}
		var has bool
		if err := n.Peers.Call(ctx, id, peer.Request{Op: "room"}, &has); err != nil || !has {
			continue
		}
		err := g.StepDownTo(id)
		if err == nil {
			n.Log.Warn("leadership was handed over: the disk of this server is nearly full, or slow", "database", database, "to", id, "slow", g.Slow())
			return
		}
		n.Log.Debug("hand leadership over", "database", database, "to", id, "error", err)
	}
}

// fullForGood tells whether err means that the leader has no room, and that no
// other is to be waited for by one who has looked for a leader since began.
func (d *Replica) fullForGood(err error, began time.Time) bool {
	return errors.Is(err, room.ErrFull) && (len(d.Placement().Voters) == 1 || time.Since(began) > leaderPatience)
}

// WaitApplied waits until a copy on this server has applied an index. While the disk has
// no room the copy cannot, and follow gives an error that wraps room.ErrFull.
func (n *Set) WaitApplied(ctx context.Context, copy Waiter, index uint64) error {
	if copy.Applied().Index >= index {
		return nil
	}
	ctx, w := observe.StartWait(ctx, n.Traces, observe.ForCopy)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	having := n.Room.Having()
	defer context.AfterFunc(having, func() { cancel(context.Cause(having)) })()
	err := copy.WaitApplied(ctx, index)
	w.End(err)
	return err
}

// Waiter is a copy of a database, the system database among them.
type Waiter interface {
	WaitApplied(ctx context.Context, index uint64) error
	Applied() replication.Position
}
