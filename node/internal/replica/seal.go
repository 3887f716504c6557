package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/commit"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/region"
	"graticule/replication"
)

const (
	opAwaitSeal = "await-seal"

	// sealGrace is how long the other replicas are waited for once one has applied a seal.
	sealGrace = 2 * time.Second
)

// ErrCannotConfirm means that the cluster's format level has no way to ask for a seal. Nothing was waited for.
var ErrCannotConfirm = errors.New("the format level is too low")

// AwaitSeal returns once the log of a database has the seal of def, so that it takes no further commit. One replica
// proves that. The other live ones get a moment too, so that reads which follow see the last commit on any of them.
func (n *Set) AwaitSeal(ctx context.Context, def *catalog.Database) error {
	if def.Offline {
		return n.awaitStopped(ctx, def)
	}
	holders := def.Holders()
	if state, _ := n.Catalog.State(); state.Level() < replication.Level4 {
		if def.Seal == 0 || !slices.Contains(holders, n.ID) {
			return ErrCannotConfirm
		}
		holders = []string{n.ID}
	}
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	var first sync.Once
	var all sync.WaitGroup
	confirmed := false
	for _, id := range holders {
		all.Go(func() {
			if n.sealedAt(ctx, id, def) {
				first.Do(func() {
					confirmed = true
					grace := time.AfterFunc(sealGrace, cancel)
					context.AfterFunc(ctx, func() { grace.Stop() })
				})
			}
		})
	}
	if all.Wait(); !confirmed {
		return errors.New("no replica has applied it; a quorum of the primaries must be up and have free disk space")
	}
	return nil
}

// awaitStopped is AwaitSeal for a stopped database, whose log takes no seal. Servers that have not heard of the stop go on
// committing, unless so many have closed their replica that no quorum is left. Those open it with the new access mode.
func (n *Set) awaitStopped(ctx context.Context, def *catalog.Database) error {
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	for index := n.Catalog.Applied().Index; ; {
		var closed []string
		for server, all := range n.Statuses(ctx) {
			if _, open := all[def.ID]; !open && all[local.SystemGroup].Applied >= index {
				closed = append(closed, server)
			}
		}
		switch {
		case blocksQuorum(closed, def.Voters) && n.groupStoppedBy(ctx, def.ID, closed):
			return nil
		case local.Sleep(ctx, pause()):
		case n.FormatLevel() < replication.Level4:
			return ErrCannotConfirm
		default:
			return errors.New("it is stopped, but too few of its primaries have confirmed that")
		}
	}
}

func (n *Set) groupStoppedBy(ctx context.Context, database string, closed []string) bool {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout+2*n.Peers.WorstRTT())
	defer cancel()
	state, _ := n.Catalog.State()
	return state.Level() < replication.Level3 || n.Holdings(ctx, database).stoppedBy(closed, len(state.Servers))
}

// blocksQuorum reports whether the voters that are not closed are too few to commit.
func blocksQuorum(closed, voters []string) bool {
	open := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return slices.Contains(closed, id) })
	return 2*len(open) <= len(voters)
}

// stoppedBy is blocksQuorum for the group's own voters, which differ from the catalog's primaries during a move. Where
// nobody knows them, any of the cluster's servers that has not answered may be one.
func (all Holdings) stoppedBy(closed []string, servers int) bool {
	voters, _ := all.Group()
	if len(voters) == 0 {
		return len(all) >= servers
	}
	return blocksQuorum(closed, voters)
}

// commitUnlessSealed commits as the leader. It refuses from the moment the catalog has a seal that the log lacks: that
// of a database which was stopped has been confirmed already, and is proposed only after the start.
func (d *Replica) commitUnlessSealed(ctx context.Context, c *graphstore.Commit) (commit.Applied, error) {
	if seal := d.Placement().Seal; graphstore.Sealed(seal) && seal > d.Store.Mode().Seal {
		return commit.Applied{}, commit.ErrNotLeader
	}
	return d.Door.Commit(ctx, c)
}

func awaitSealRequest(def *catalog.Database) peer.Request {
	return peer.Request{Op: opAwaitSeal, Database: def.ID, Payload: binary.AppendUvarint(nil, def.Seal)}
}

// sealedAt waits until a server's replica has the seal of def. It gives up when ctx ends or the server is down.
func (n *Set) sealedAt(ctx context.Context, server string, def *catalog.Database) bool {
	req := awaitSealRequest(def)
	for {
		var err error
		switch {
		case server == n.ID:
			_, err = n.serveAwaitSeal(ctx, req)
		case slices.ContainsFunc(n.Members.Topology().Alive(), func(m region.Member) bool { return m.ID == server }):
			err = n.Peers.Call(ctx, server, req, new(bool))
		default:
			return false
		}
		if err == nil || !local.Sleep(ctx, pause()) {
			return err == nil
		}
	}
}

func (n *Set) serveAwaitSeal(ctx context.Context, req peer.Request) (any, error) {
	seal, size := binary.Uvarint(req.Payload)
	d := n.Get(req.Database)
	switch {
	case size <= 0:
		return nil, errors.New("the seal cannot be read")
	case d == nil:
		return nil, errors.New("the replica is not open")
	}
	ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
	defer cancel()
	defer context.AfterFunc(d.Life, cancel)()
	for {
		applied := d.Store.Applied().Index
		if d.Store.Mode().Seal >= seal {
			return true, nil
		}
		if err := d.Store.WaitApplied(ctx, applied+1); err != nil {
			return nil, err
		}
	}
}
