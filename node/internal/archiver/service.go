package archiver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/internal/objectstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
	"graticule/replication/archive"
	"graticule/replication/consensus"
)

// The operations between servers (docs/format/messages.md).
const (
	opReport  = "archive-report"
	opEntries = "archive-entries"
	opStatus  = "archive-status"
	opAwait   = "archive-await"
)

const awaitInterval = 20 * time.Millisecond

// storage gives up on a silent bucket sooner than a backup does, so that another replica gets its turn.
func (s *Service) storage() objectstore.Options {
	return objectstore.Options{IdleTimeout: 15 * time.Second, Host: s.Host}
}

// Service archives the databases that have a replica on this server.
type Service struct {
	Deps
	boards sync.Map // *board by database id
}

// Deps is what a Service needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers    *peer.RPC
	Replicas *replica.Set
	System   System
	Region   string
	LogLimit func() int64 // bytes of log that a primary keeps for an archive
}

// System is the part of system.Database that this package calls.
type System interface {
	CatchUp(ctx context.Context)
	Change(ctx context.Context, c catalog.Command) error
	Group() *consensus.Group
}

// Register adds the operations of archives.
func (s *Service) Register(ops peer.Operations) {
	ops.Handle(opReport, peerauth.Members, s.serveReport)
	ops.Handle(opEntries, peerauth.Members, s.serveEntries)
	ops.Handle(opStatus, peerauth.Members, func(context.Context, peer.Request) (any, error) { return s.Local(), nil })
	ops.Handle(opAwait, peerauth.Members, s.serveAwait)
}

func (s *Service) board(database string) *board {
	b, _ := s.boards.Load(database)
	found, _ := b.(*board)
	return found
}

func (s *Service) serveReport(_ context.Context, req peer.Request) (any, error) {
	var r Report
	if err := json.Unmarshal(req.Payload, &r); err != nil {
		return nil, err
	}
	if b := s.board(req.Database); b != nil {
		r.Server = req.From
		b.post(r, time.Now())
	}
	return true, nil
}

// RetainLog is consensus.Config.Retain for a database. Until an uploader has reported, all of the log may be needed.
func (s *Service) RetainLog(database string) (after uint64, bytes int64) {
	state, _ := s.Catalog.State()
	config := configOf(state.ByID(database))
	if config.URI == "" {
		return math.MaxUint64, 0
	}
	if b := s.board(database); b != nil && b.uri == config.URI {
		after = b.status(time.Now()).Archived
	}
	return after, s.LogLimit()
}

// Local returns what this server knows of archives, by database id.
func (s *Service) Local() map[string]Status {
	all := map[string]Status{}
	for id, b := range s.boards.Range {
		all[id.(string)] = b.(*board).status(time.Now())
	}
	return all
}

// Statuses returns the best that any server knows of each archive, by database id.
func (s *Service) Statuses(ctx context.Context) map[string]Status {
	rank := func(server string, st Status) (n int) {
		for _, good := range []bool{st.Heard, st.Error == "", st.Started, st.Server == server} {
			if n *= 2; good {
				n++
			}
		}
		return n + 1
	}
	all, ranks := map[string]Status{}, map[string]int{}
	for server, statuses := range peer.Gather[map[string]Status](ctx, s.Peers, opStatus) {
		for id, st := range statuses {
			if r := rank(server, st); r > ranks[id] {
				all[id], ranks[id] = st, r
			}
		}
	}
	return all
}

// Check returns why a database could not be archived at a URI, as far as this server can tell.
func (s *Service) Check(ctx context.Context, uri string, owner archive.Owner) error {
	tree, err := s.storage().OpenTree(ctx, uri)
	if err != nil {
		return err
	}
	return archive.Check(ctx, tree, owner)
}

// awaitRequest is the payload of opAwait.
type awaitRequest struct {
	URI   string        `json:"uri"`
	Seal  uint64        `json:"seal"`
	Flush bool          `json:"flush"`
	Limit time.Duration `json:"limit"`
}

// Await waits until commits from now on will be restorable, or with flush until all so far are, and returns the last
// archived index. ctx must have a deadline.
func (s *Service) Await(ctx context.Context, def *catalog.Database, flush bool) (archived uint64, err error) {
	deadline, _ := ctx.Deadline()
	err = errors.New("no replica answers")
	for {
		for _, id := range def.Holders() {
			// The answer comes a little early, with the reason.
			limit := min(time.Until(deadline)-200*time.Millisecond, 5*time.Second)
			if limit <= 0 {
				return 0, err
			}
			payload, _ := json.Marshal(awaitRequest{def.Archive.URI, def.Seal, flush, limit}) // plain data
			call, cancel := context.WithTimeout(ctx, limit+time.Second)
			err = s.Peers.CallAny(call, id, peer.Request{Op: opAwait, Database: def.ID, Payload: payload}, &archived)
			if cancel(); err == nil {
				return archived, nil
			}
		}
		if !local.Sleep(ctx, local.DutyInterval) {
			return 0, err
		}
	}
}

func (s *Service) serveAwait(ctx context.Context, req peer.Request) (any, error) {
	var want awaitRequest
	if err := json.Unmarshal(req.Payload, &want); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, want.Limit)
	defer cancel()
	d, b := s.Replicas.Get(req.Database), s.board(req.Database)
	if d == nil || b == nil || b.uri != want.URI {
		return nil, errors.New("the replica is not open yet")
	}
	var target uint64
	if want.Flush {
		for d.Store.Mode().Seal < want.Seal {
			if !local.Sleep(ctx, awaitInterval) {
				return nil, errors.New("the leader has not applied the database's access mode yet")
			}
		}
		if err := d.Current(ctx); err != nil {
			return nil, err
		}
		target = d.Store.Applied().Index
	}
	for {
		st := b.status(time.Now())
		if st.Started && (!want.Flush || st.Restorable && st.Archived >= target) {
			return st.Archived, nil
		}
		switch {
		case local.Sleep(ctx, awaitInterval):
		case st.Error != "":
			return nil, errors.New(st.Error)
		case !st.Restorable:
			return nil, errors.New("its base is still being uploaded")
		default:
			return nil, fmt.Errorf("it has reached transaction %d of %d", st.Archived, target)
		}
	}
}

// Restores returns the restores that are under way, by server.
func (s *Service) Restores(ctx context.Context) map[string][]replica.Restoring {
	return peer.Gather[[]replica.Restoring](ctx, s.Peers, replica.OpRestores)
}
