package archiver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

const (
	// pieceMax is how many bytes of entries one answer carries.
	pieceMax = 4 << 20
	// absentMax is how long a gap waits for a primary that does not answer, and may have the entries.
	absentMax = 30 * time.Second
	// newMax is the age up to which a database that began empty is archived from its first entry.
	newMax = time.Minute
)

// replicaSource reads the log from its own replica, and what that lacks from the others. A secondary has only its
// latest entries, in memory.
type replicaSource struct {
	s *Service
	d *replica.Replica

	lacking time.Time // since when no primary that answers has had the entries
}

func (r *replicaSource) Applied() uint64 { return r.d.Store.Applied().Index }

func (r *replicaSource) History() history.History { return r.d.Store.History() }

func (r *replicaSource) Current(ctx context.Context) error { return r.d.Current(ctx) }

func (r *replicaSource) Definition() *catalog.Database { return r.d.Placement() }

func (r *replicaSource) WaitApplied(ctx context.Context, index uint64) error {
	return r.d.Store.WaitApplied(ctx, index)
}

func (r *replicaSource) Hash(ctx context.Context) (archive.Hash, error) {
	at, sum, err := r.d.Store.ContentHash(ctx)
	return archive.Hash{Index: at.Index, Sum: sum}, err
}

func (r *replicaSource) Entries(ctx context.Context, from uint64, maxBytes int) (entries []replication.Entry, err error) {
	if r.d.Group == nil {
		entries, _ = r.d.Feed.Relay().Entries(from, maxBytes)
	} else if err = r.d.Group.WaitCommitted(ctx, from); err == nil { // the store is told first
		entries, err = r.d.Group.Entries(from, maxBytes)
	}
	if len(entries) > 0 || ctx.Err() != nil {
		return entries, errors.Join(err, ctx.Err())
	}
	var absent error
	trimmed := errors.Is(err, replication.ErrCompacted)
	primaries := r.d.Placement().Voters
	for _, id := range r.sources(primaries) {
		switch entries, err := r.fetch(ctx, id, from, maxBytes); {
		case err == nil:
			r.lacking = time.Time{}
			return entries, nil
		case errors.Is(err, replication.ErrCompacted):
			trimmed = true
		case errors.Is(err, errLacks) && !slices.Contains(primaries, id): // and it never will have them
		default:
			absent = err
		}
	}
	if r.lacking.IsZero() || !trimmed {
		r.lacking = time.Now()
	}
	if trimmed && (absent == nil || time.Since(r.lacking) > absentMax) {
		r.lacking = time.Time{}
		return nil, replication.ErrCompacted
	}
	return nil, fmt.Errorf("read transaction %d from a primary: %w", from, errors.Join(absent, errNotYet))
}

// sources returns the other servers that may have entries, the primaries first. The catalog no longer names a primary
// that is leaving, which may be the only one with the log from before its successors' checkpoints.
func (r *replicaSource) sources(primaries []string) []string {
	ids := slices.Clone(primaries)
	for _, m := range r.s.Members.Topology().Alive() {
		if !slices.Contains(ids, m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == r.s.ID })
}

var (
	errNotYet = errors.New("none that answers has it")
	errLacks  = errors.New("it is behind")
)

// entriesRequest is the payload of opEntries. Offset continues an entry that is larger than a piece.
type entriesRequest struct {
	From     uint64 `json:"from"`
	MaxBytes int    `json:"maxBytes"`
	Offset   int    `json:"offset,omitzero"`
}

type entriesPiece struct {
	Data    []byte `json:"data,omitempty"` // of archive.AppendEntries
	More    bool   `json:"more,omitzero"`
	Trimmed bool   `json:"trimmed,omitzero"`
}

func (r *replicaSource) fetch(ctx context.Context, server string, from uint64, maxBytes int) ([]replication.Entry, error) {
	var data []byte
	for more := true; more; {
		payload, _ := json.Marshal(entriesRequest{from, maxBytes, len(data)}) // numbers
		var piece entriesPiece
		if err := r.s.Peers.Call(ctx, server, peer.Request{Op: opEntries, Database: r.d.Def.ID, Payload: payload}, &piece); err != nil {
			return nil, err
		}
		if piece.Trimmed {
			return nil, replication.ErrCompacted
		}
		data, more = append(data, piece.Data...), piece.More
	}
	if len(data) == 0 {
		return nil, errLacks
	}
	return archive.DecodeEntries(data, from)
}

func (s *Service) serveEntries(_ context.Context, req peer.Request) (any, error) {
	var want entriesRequest
	if err := json.Unmarshal(req.Payload, &want); err != nil {
		return nil, err
	}
	state, _ := s.Catalog.State()
	d := s.Replicas.Get(req.Database)
	switch def := state.ByID(req.Database); {
	case def.Role(req.From) == "" || state.Excludes(def, req.From):
		return nil, errors.New("the database has no replica on the server that asks")
	case d == nil || d.Group != nil && d.Group.Committed() < want.From,
		d.Group == nil && d.Lagging(): // cut off, it may not know yet that its history has diverged
		return entriesPiece{}, nil
	}
	var entries []replication.Entry
	var err error
	if limit := min(want.MaxBytes, pieceMax); d.Group == nil {
		entries, _ = d.Feed.Relay().Entries(want.From, limit) // what it lacks, the primaries may have
	} else if entries, err = d.Group.Entries(want.From, limit); err != nil {
		return entriesPiece{Trimmed: true}, ignore(err, replication.ErrCompacted)
	}
	if last := len(entries) - 1; last > 0 && len(entries[last].Data) > pieceMax {
		entries = entries[:last]
	}
	data := archive.AppendEntries(nil, entries)
	data = data[min(max(want.Offset, 0), len(data)):]
	if len(entries) == 1 && len(data) > 2*pieceMax { // its bytes are the same in each call
		return entriesPiece{Data: data[:2*pieceMax], More: true}, nil
	}
	return entriesPiece{Data: data}, nil
}

func ignore(err, harmless error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}

func (r *replicaSource) Checkpoint(ctx context.Context, first bool) (_ *checkpoint, err error) {
	def, created := &r.d.Def, time.Unix(0, r.d.Def.Created).UTC()
	scratch, err := os.MkdirTemp(r.s.Path(local.Checkpoints), "archive-")
	if err != nil {
		return nil, err
	}
	c, dir := &checkpoint{time: created, release: func() { _ = os.RemoveAll(scratch) }}, filepath.Join(scratch, "checkpoint")
	defer func() {
		if err != nil {
			c.release()
		}
	}()
	// Clients may write to a new database before an uploader has started.
	if first = first && def.Seeder == "" && r.s.Clock.Now().Sub(created) < newMax; first {
		_, err := r.Entries(ctx, 1, 1)
		first = err == nil
	}
	if first {
		err = r.emptyCheckpoint(filepath.Join(scratch, "empty"), dir)
	} else {
		c.at, err = r.d.Store.Checkpoint(dir)
	}
	if err != nil {
		return nil, err
	}
	nanos, err := graphstore.CheckpointTime(dir)
	if nanos > 0 {
		c.time = time.Unix(0, nanos).UTC()
	}
	c.write = func(w io.Writer) error {
		err := backup.Write(w, backup.Meta{Database: def.Name, ID: def.ID, Position: c.at, Time: c.time, Version: local.Version}, dir)
		r.d.Store.Suspect(err)
		return err
	}
	return c, err
}

func (r *replicaSource) emptyCheckpoint(store, dir string) error {
	empty, err := graphstore.Open(graphstore.Config{
		Dir: store, Room: r.s.Room, PageCache: r.s.Replicas.PageCache, Logger: r.s.Log, OnFatal: r.s.Fatal,
	})
	if err != nil {
		return err
	}
	_, err = empty.Checkpoint(dir)
	return errors.Join(err, empty.Close())
}
