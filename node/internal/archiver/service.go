package archiver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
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
	opHurry   = "archive-hurry"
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
	left   sync.Map // by database id, the last Report on an archive that it has left
}

// Deps is what a Service needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
	Peers    *peer.RPC
	Replicas *replica.Set
	System   System
	Region   string
	Interval func() time.Duration // the least time between two segments that are not full
	LogLimit func() int64         // bytes of log that a primary keeps for an archive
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
	ops.Handle(opHurry, peerauth.Members, s.serveHurry)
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
		after = b.status(time.Now()).confirmed()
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
	all, ranks := map[string]Status{}, map[string]int{}
	for server, statuses := range peer.Gather[map[string]Status](ctx, s.Peers, opStatus) {
		for id, st := range statuses {
			if r := rankStatus(server, st); r > ranks[id] {
				all[id], ranks[id] = st, r
			}
		}
	}
	return all
}

// rankStatus is how much a server's status of an archive counts, from 1. A success outranks a failure, and that an
// uploader which has not tried yet.
func rankStatus(server string, st Status) (n int) {
	for _, good := range []bool{st.Heard, st.Error == "" && !st.untried(), st.Error != "", st.Started, st.Server == server} {
		if n *= 2; good {
			n++
		}
	}
	return n + 1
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
	var asking sync.WaitGroup
	defer asking.Wait()
	defer cancel()
	for asked := ""; ; {
		st := b.status(time.Now())
		if st.Started && (!want.Flush || st.Restorable && st.confirmed() >= target) {
			return st.confirmed(), nil
		}
		if want.Flush && st.Server != asked { // one of an earlier release refuses, and never pauses for long
			asked = st.Server
			payload, _ := json.Marshal(target) // a number
			asking.Go(func() {
				_ = s.Peers.CallAny(ctx, st.Server, peer.Request{Op: opHurry, Database: req.Database, Payload: payload}, new(bool))
			})
		}
		switch {
		case local.Sleep(ctx, awaitInterval):
		case st.Error != "":
			return nil, errors.New(st.Error)
		case !st.Restorable:
			return nil, errors.New("its base is still being uploaded")
		default:
			return nil, fmt.Errorf("it has reached transaction %d of %d", st.confirmed(), target)
		}
	}
}

func (s *Service) serveHurry(_ context.Context, req peer.Request) (any, error) {
	var index uint64
	err := json.Unmarshal(req.Payload, &index)
	if b := s.board(req.Database); b != nil && err == nil {
		if u := b.uploader.Load(); u != nil {
			u.hurry(index)
		}
	}
	return true, err
}

// Source describes the database that an archive is of.
type Source struct {
	archive.Settings
	Known     bool // the settings are; below format level 4 an archive does not record them
	Encrypted bool // its newest base is
}

// Describe returns what this server can tell of the source of the archive at a URI.
func (s *Service) Describe(ctx context.Context, uri string) (source Source, _ error) {
	state, _ := s.Catalog.State()
	tree, err := s.storage().OpenTree(ctx, uri)
	if err != nil {
		return source, err
	}
	a, err := archive.Open(ctx, tree)
	if err != nil {
		return source, err
	}
	if def := state.ByID(a.ID); def.ID != "" { // newer than any status
		source.Settings, source.Known = SettingsOf(def), true
	} else if status, err := a.Status(ctx); err == nil {
		source.Settings, source.Known = status.Settings, status.Interval != 0
	}
	bases, err := a.Bases(ctx)
	if len(bases) > 0 {
		newest := slices.MaxFunc(bases, func(a, b archive.Base) int { return cmp.Or(cmp.Compare(a.Index, b.Index), a.Taken.Compare(b.Taken)) })
		source.Encrypted = newest.Keys != 0
	}
	return source, err
}

// End returns the last index that the archive of a database can be restored to.
func (s *Service) End(ctx context.Context, def *catalog.Database) (uint64, error) {
	state, _ := s.Catalog.State()
	tree, err := s.storage().OpenTree(ctx, def.Archive.URI)
	if err != nil {
		return 0, err
	}
	a, err := archive.OpenAs(ctx, tree, OwnerOf(state.ClusterAs(s.CloneName), def).History)
	if err != nil {
		return 0, err
	}
	c, bases, err := a.Plan(ctx, archive.Until{})
	if err != nil {
		return 0, err
	}
	_, end := c.Chain(bases[0].Index)
	return end, nil
}

// Restores returns the restores that are under way, by server.
func (s *Service) Restores(ctx context.Context) map[string][]replica.Restoring {
	return peer.Gather[[]replica.Restoring](ctx, s.Peers, replica.OpRestores)
}
