package replica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/node/internal/failure"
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
	n.Room, err = room.Open(room.Config{Dir: n.Config.DataDir, Low: n.Config.DiskLow, Reserve: n.Config.DiskReserve, Restart: true, Free: n.Host.FreeBytes, Logger: n.Log, Changed: func(error) {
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

// idleLooks is at every how many looks a leader without writes asks whether the other primaries have room.
const idleLooks = 5

// makeWay hands leadership of every group to members that have room and a disk at
// its usual pace, while this server has not. It also tells each leader whether a quorum has room.
func (n *Set) makeWay(ctx context.Context) {
	look := time.NewTicker(wayInterval)
	defer look.Stop()
	committed, crowded := uint64(0), false
	for looks := 0; ; looks++ {
		full, before := n.Room.Err() != nil, committed
		led := n.groups()
		maps.DeleteFunc(led, func(_ string, g *consensus.Group) bool {
			if !g.IsLeader() {
				g.SetQuorumFull(false)
				return true
			}
			return false
		})
		committed = 0
		for _, g := range led {
			committed += g.Committed()
		}
		var handing sync.WaitGroup
		for name, g := range led {
			if full || g.Slow() {
				handing.Go(func() { n.makeWayIn(ctx, name, g) })
			}
		}
		// Servers below level 3 do not tell a full disk from a slow one.
		switch {
		case len(led) == 0:
		case full || n.FormatLevel() >= replication.Level3 && (committed != before || crowded || looks%idleLooks == 0):
			crowded = n.checkQuorums(ctx, led)
		case crowded && n.FormatLevel() < replication.Level3:
			crowded = false
			for _, g := range led {
				g.SetQuorumFull(false)
			}
		}
		handing.Wait()
		select {
		case <-ctx.Done():
			return
		case <-n.roomed:
		case <-look.C:
		}
	}
}

// spaceOnly is the payload of the operation "room" that asks for nothing but free space.
const spaceOnly = "space"

func (n *Set) opDiskHealthy(_ context.Context, req peer.Request) (any, error) {
	return n.Room.Err() == nil && (string(req.Payload) == spaceOnly || !n.Logs.Slow()), nil
}

// checkQuorums asks the voters of the groups whether they have room, and tells the groups. It reports whether any lacks a
// quorum for that.
func (n *Set) checkQuorums(ctx context.Context, groups map[string]*consensus.Group) (crowded bool) {
	ctx, cancel := context.WithTimeout(ctx, wayInterval+2*n.Peers.WorstRTT())
	defer cancel()
	var mu sync.Mutex
	var calls sync.WaitGroup
	asked, hasRoom := map[string]bool{n.ID: true}, map[string]bool{n.ID: n.Room.Err() == nil}
	for _, g := range groups {
		for _, id := range g.Voters() {
			if asked[id] {
				continue
			}
			asked[id] = true
			calls.Go(func() {
				var has bool
				if n.Peers.Call(ctx, id, peer.Request{Op: "room", Payload: []byte(spaceOnly)}, &has) == nil {
					mu.Lock()
					defer mu.Unlock()
					hasRoom[id] = has
				}
			})
		}
	}
	calls.Wait()
	for _, g := range groups {
		full := quorumFull(g.Voters(), hasRoom)
		g.SetQuorumFull(full)
		crowded = crowded || full
	}
	return crowded
}

// quorumFull reports whether full disks leave no quorum that is known to have room. hasRoom lacks who did not answer.
func quorumFull(voters []string, hasRoom map[string]bool) bool {
	with, without := 0, 0
	for _, id := range voters {
		if has, answered := hasRoom[id]; has {
			with++
		} else if answered {
			without++
		}
	}
	return without > 0 && with <= len(voters)/2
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
	var current, behind []string // a transfer to one that lags, or is down, holds writes up until it fails
	for _, id := range g.Voters() {
		if g.Replicating(id, CatchUpMax) {
			current = append(current, id)
		} else {
			behind = append(behind, id)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, wayInterval+2*n.Peers.WorstRTT())
	defer cancel()
	for _, id := range append(current, behind...) {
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

// fullPatience is how long a write waits for room at a quorum: a full replica often frees some by trimming its log.
const fullPatience = 3 * time.Second

// fullForGood tells whether err means that no quorum has room, and that none is to be waited for by one who has looked
// for a leader since began.
func (d *Replica) fullForGood(err error, began time.Time) bool {
	patience := fullPatience
	if d.n.FormatLevel() < replication.Level3 { // an older leader says the same while it hands over
		patience = leaderPatience
	}
	return errors.Is(err, room.ErrFull) && (len(d.Placement().Voters) == 1 || time.Since(began) > patience)
}

// heldBack reports whether a full disk keeps this replica from catching up with its leader. Every rerun of a
// transaction would then meet the same conflict, and its reservations would delay the writers on other servers.
func (d *Replica) heldBack(ctx context.Context) bool {
	if d.n.Room.Err() == nil || d.LeadsHere() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, local.OwnPatience)
	defer cancel()
	return errors.Is(d.Current(ctx), failure.ErrReplicaFull)
}

// WaitApplied waits until a copy on this server has applied an index. While the disk has no room the copy of a database
// may not follow, and the error wraps failure.ErrReplicaFull.
func (n *Set) WaitApplied(ctx context.Context, copy Waiter, index uint64) error {
	if copy.Applied().Index >= index {
		return nil
	}
	ctx, w := observe.StartWait(ctx, n.Traces, observe.ForCopy)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(n.Room.Having(), func() {
		if local.Sleep(ctx, fullGrace) {
			cancel(failure.ErrReplicaFull)
		}
	})()
	err := copy.WaitApplied(ctx, index)
	w.End(err)
	return err
}

// fullGrace is how long a replica on a full disk is waited for: it still follows the catalog and deletions.
const fullGrace = 500 * time.Millisecond

// Waiter is a copy of a database, the system database among them.
type Waiter interface {
	WaitApplied(ctx context.Context, index uint64) error
	Applied() replication.Position
}
