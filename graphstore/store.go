package graphstore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/internal/durable"
	"graticule/internal/quit"
	"graticule/internal/room"
	"graticule/internal/waiter"
	"graticule/replication"
)

// Key prefixes (docs/format/store.md).
const (
	prefixFormat = 'f' // the version of all this
	prefixMeta   = 'm' // position, time, next ids
	prefixToken  = 'k' // kind, id -> name
	prefixNode   = 'n' // id -> record
	prefixRel    = 'r' // id -> record
	prefixSchema = 's' // the whole schema
	prefixOrigin = 'o' // origin, sequence -> index
	prefixClient = 't' // client token -> index

	prefixCapture  = 'e' // the state of change data capture
	prefixEvents   = 'C' // index, sequence number, part -> captured changes
	prefixRetained = 'D' // which of them this replica holds
)

// Config says where a copy lives. FS nil means the disk.
type Config struct {
	Dir         string
	FS          vfs.FS
	Room        *room.Watch // of the volume of Dir; nil: there is always room
	Incarnation uint64
	Cache       *pebble.Cache // shared between databases; nil means a small own one
	Buffer      int64         // bytes of changes that are kept in memory until they are written out in order: the more, the less often the files below are rewritten; 0 means little
	Logger      *slog.Logger
	OnFatal     func(error) // must not return; nil logs and exits the process

	// Strict makes Apply stop at malformed entries too, not only at those of a newer version. Servers set it: what is
	// malformed to one replica may be valid to another.
	Strict bool
	// OnStopped, if set, is told from within Apply why it returns replication.ErrStopped.
	OnStopped func(error)

	// OnDamage, if set, is told of damage that is found while the store is open, and of what became of it. It must not
	// block or call the store. Without it, damage that the store cannot repair goes to OnFatal.
	OnDamage func(Damage)

	// Level returns the cluster's format level; nil means 1. From level 3 on, large records are saved in chunks, and
	// from level 4 on, transactions pack lists of floats.
	Level func() replication.FormatLevel

	// Background runs a short step of building a vector index when it is that work's turn, and tells it how many
	// goroutines it may use. It fails only if ctx ends. nil runs each step at once, on all processors.
	Background func(ctx context.Context, step func(workers int)) error

	// ChangeRetention returns the present limits of the change log; nil means none.
	ChangeRetention func() ChangeRetention
	// Now returns the time by which the age of captured changes is measured; nil means time.Now.
	Now func() time.Time

	// PageCache holds the graph and its indexes, and is shared between databases; nil means an own one of 256 MiB.
	PageCache *PageCache
}

func (cfg Config) withDefaults() Config {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.PageCache == nil {
		cfg.PageCache = NewPageCache(defaultPageCache)
	}
	if cfg.Background == nil {
		cfg.Background = onAllCores
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.OnFatal == nil {
		cfg.OnFatal = func(err error) {
			cfg.Logger.Error("store cannot go on", "error", err)
			quit.Now(3)
		}
	}
	return cfg
}

// bufferMin is the least Config.Buffer, in bytes.
const bufferMin = 4 << 20

// Store is one copy of one database.
type Store struct {
	cfg       Config
	applyMu   sync.Mutex // Apply, Checkpoint, Restore
	db        *pebble.DB
	restoring bool // a Restore has closed db and not yet succeeded in opening the new one
	state     atomic.Pointer[state]
	pages     atomic.Pointer[pageFiles]
	applied   waiter.Waiter
	locks     lockTable
	seen      dedupe
	unsaved   unsaved
	usage     usage
	damage    damage
	upkeep    upkeep
	changes   changeLog

	landings landings
	pins     sync.Map // *pin by log index

	// Work in the background, of populate.go. working ends with the open store;
	// busy holds the indexes with work going on, guarded by applyMu.
	working context.Context
	stop    context.CancelFunc
	workers sync.WaitGroup
	busy    map[graph.IndexID]bool
}

// Open opens the copy in cfg.Dir, making an empty one if there is none. It reads
// all records only if the page files are missing or do not match them.
func Open(cfg Config) (*Store, error) {
	s := &Store{cfg: cfg.withDefaults(), locks: lockTable{locks: map[uint64]*lock{}}, usage: usage{since: time.Now()}}
	s.damage.found = make(chan struct{}, 1)
	s.upkeep.unsynced, s.upkeep.garbage = make(chan struct{}, 1), make(chan struct{}, 1)
	s.upkeep.noSpace = make(chan struct{}, 1)
	s.changes.grown = make(chan struct{}, 1)
	if err := s.finishRestore(); err != nil {
		return nil, err
	}
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	err := s.open()
	return s, asDamage(err)
}

func (s *Store) open() error {
	db, err := s.openRecords()
	if err != nil {
		return fmt.Errorf("open store: %w", err)
	}
	s.db = db
	err = s.checkFormat()
	var st *state
	var pages *pageFiles
	if err == nil {
		st, pages, err = s.load()
	}
	if err == nil {
		if err = s.openChangeLog(st); err != nil {
			pages.close()
		}
	}
	if err != nil {
		return errors.Join(fmt.Errorf("load store: %w", err), db.Close())
	}
	rebuilt := !pages.journal.active
	pages.serving.Store(true)
	replaced := s.pages.Swap(pages)
	s.working, s.stop = context.WithCancel(context.Background())
	s.busy = map[graph.IndexID]bool{}
	s.state.Store(st)
	s.unsaved.touched, s.unsaved.seen, s.unsaved.saved = touched{}, nil, st.position
	if replaced != nil {
		replaced.release()
	}
	s.startWork(st)
	// A crash from here on must not cost another rebuild.
	if s.small() || rebuilt && s.refreshManifest() {
		pages.schedule.backlog = 0
	}
	s.addBacklog(0)
	s.startUpkeep()
	s.changes.setOpen(true)
	s.applied.Advance(st.position.Index)
	return nil
}

// quiesce ends the background work, which may wait for applyMu.
func (s *Store) quiesce() {
	s.changes.setOpen(false)
	s.applyMu.Lock()
	s.stop()
	s.applyMu.Unlock()
	s.workers.Wait()
}

func (s *Store) options() *pebble.Options {
	o := &pebble.Options{
		FS: s.cfg.Room.FS(s.cfg.FS), FormatMajorVersion: pebble.FormatValueSeparation, MemTableSize: uint64(max(s.cfg.Buffer, bufferMin)), MemTableStopWritesThreshold: 4,
		L0CompactionThreshold: 2, L0StopWritesThreshold: 1000, MaxOpenFiles: 500,
		Logger: pebbleLog{s.cfg},
		EventListener: &pebble.EventListener{
			DataCorruption: func(i pebble.DataCorruptionInfo) {
				s.damage.noteTable(&durable.FileError{Path: i.Path, Err: i.Details})
			},
			BackgroundError: func(err error) {
				if errors.Is(err, syscall.ENOSPC) {
					signal(s.upkeep.noSpace)
				}
				if s.suspectAfter(err); !pebble.IsCorruptionError(err) {
					pebbleLog{s.cfg}.Errorf("background error: %s", err)
				}
			},
		},
	}
	o.Experimental.DisableIngestAsFlushable = func() bool { return true } // the WAL holds batches only
	o.Experimental.SpanPolicyFunc = splitByKind
	if s.cfg.Cache != nil {
		o.Cache = s.cfg.Cache
	} else {
		o.CacheSize = 2 << 20
	}
	return o
}

// splitByKind gives events, nodes and relationships files of their own. New ids are the highest, so such a file overlaps no
// older one. With the position in it, every flush would overlap all records and have them rewritten.
func splitByKind(start []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	for _, bound := range []byte{prefixEvents + 1, prefixNode, prefixNode + 1, prefixRel, prefixRel + 1} {
		if len(start) == 0 || start[0] < bound {
			return pebble.SpanPolicy{}, []byte{bound}, nil
		}
	}
	return pebble.SpanPolicy{}, nil, nil
}

// pebbleLog passes pebble's messages on; a fatal one ends the process.
type pebbleLog struct{ cfg Config }

func (l pebbleLog) Infof(string, ...any) {}
func (l pebbleLog) Errorf(format string, args ...any) {
	l.cfg.Logger.Error("store engine", "message", fmt.Sprintf(format, args...))
}
func (l pebbleLog) Fatalf(format string, args ...any) { l.cfg.OnFatal(fmt.Errorf(format, args...)) }

// Close closes the copy. Transactions still open keep their state.
func (s *Store) Close() error {
	s.quiesce()
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	pages := s.pages.Load()
	defer pages.close()
	if s.restoring {
		return nil
	}
	if s.cfg.OnDamage != nil && s.damage.stopped() != nil {
		return s.closeDamaged()
	}
	if err := s.flushToClose(); err != nil {
		return errors.Join(fmt.Errorf("flush store: %w", err), s.db.Close())
	}
	if pages.schedule.backlog > 0 {
		s.refreshManifest()
	}
	return s.db.Close()
}

// Applied gives the position of the last applied entry.
func (s *Store) Applied() replication.Position { return s.state.Load().position }

// Changed gives an index above which no entry applied here has changed the graph.
// It may lie below Applied, for leases, time marks and what raft logs for itself
// change nothing that a transaction reads.
func (s *Store) Changed() uint64 { return s.state.Load().changed }

// Commits counts the commits applied here since the store was opened or restored.
func (s *Store) Commits() uint64 { return s.state.Load().commits }

// AppliedTime gives the leader's time of the last applied entry, in Unix nanoseconds.
func (s *Store) AppliedTime() int64 { return s.state.Load().time }

// WaitApplied blocks until index is applied.
func (s *Store) WaitApplied(ctx context.Context, index uint64) error {
	return s.applied.Wait(ctx, index)
}

// storeVersion is the version of keys and records (docs/format/store.md). A
// store is of version 1 until it holds a graph type, a capture mode or a packed value.
const (
	storeVersion        = 4
	captureStoreVersion = 3
)

// checkFormat refuses a store of a newer version, and marks a new one.
func (s *Store) checkFormat() error {
	key := []byte{prefixFormat}
	v, closer, err := s.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return s.db.Set(key, []byte{1}, pebble.Sync)
	}
	if err != nil {
		return err
	}
	defer closer.Close()
	switch {
	case len(v) != 1 || v[0] == 0:
		return ErrDamaged
	case v[0] > storeVersion:
		return fmt.Errorf("store of version %d: %w", v[0], replication.ErrNewer)
	}
	return nil
}

func (st *state) loadKey(key, value []byte, seen *dedupe, defs **schema) error {
	r := reader{b: value}
	switch key[0] {
	case prefixFormat: // checkFormat has validated it
		st.format = r.byte()
	case prefixMeta:
		st.loadMeta(&r)
	case prefixCapture:
		st.capture = r.capture()
	case prefixRetained: // openChangeLog reads it
	case prefixToken:
		id, _ := st.tokens[tokenKind(key[1])].ensure(string(value))
		if id != binary.BigEndian.Uint32(key[2:]) {
			return ErrDamaged
		}
	case prefixSchema:
		*defs, st.schemaStored = r.schema(), true
	case prefixOrigin:
		var id CommitID
		copy(id.Origin[:], key[1:17])
		id.Sequence = binary.BigEndian.Uint64(key[17:])
		seen.add(id, r.uvarint())
	case prefixClient:
		seen.addToken(string(key[1:]), r.tokenRank())
	default:
		return ErrDamaged
	}
	return r.err
}

// Restore replaces the content by the checkpoint in dir, which is moved away.
// The move is one rename of a complete folder; finishRestore completes it after a crash.
// A checkpoint that fails VerifyCheckpoint replaces nothing: the error matches ErrDamaged and the store goes on.
// If the new content cannot be opened, as on a full disk, reads see the old one and the next Apply tries again.
func (s *Store) Restore(dir string) error {
	_, incoming, err := verifyCheckpoint(context.Background(), s.cfg.FS, dir)
	if err != nil {
		return fmt.Errorf("verify checkpoint: %w", err)
	}
	if err := s.checkSuccessor(incoming); err != nil {
		return err
	}
	if err := s.stage(dir); err != nil {
		return fmt.Errorf("move checkpoint: %w", err)
	}
	s.quiesce()
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if !s.restoring {
		s.restoring = true
		s.pages.Load().detach()
		if err := s.db.Close(); err != nil {
			return fmt.Errorf("close store: %w", err)
		}
	}
	return s.reopen()
}

// stage commits the store to a checkpoint. After an error it is as usable as before.
func (s *Store) stage(dir string) error {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if s.restoring {
		if err := s.finishRestore(); err != nil {
			return err
		}
	}
	if err := (folder{s.cfg.FS, dir}).removePages(); err != nil { // only what this replica has derived is trusted
		return err
	}
	if err := (folder{s.cfg.FS, dir}).sync(); err != nil {
		return err
	}
	return s.cfg.FS.Rename(dir, s.incoming())
}

func (s *Store) reopen() error {
	err := s.finishRestore()
	if err == nil {
		err = s.open()
	}
	s.restoring = err != nil
	if err = asDamage(err); errors.Is(err, ErrDamaged) && s.cfg.OnDamage != nil { // the old content is gone
		s.stopFor(Damage{err, RecordsLost})
	}
	return err
}

var errRestoring = errors.New("the installation of a checkpoint was interrupted")

// resumeRestore completes a Restore that failed, before entries are applied that follow the old content.
func (s *Store) resumeRestore() error {
	if !s.restoring {
		return nil
	}
	before := s.Applied().Index
	err := s.reopen()
	if err == nil && s.Applied().Index < before {
		return errRestoring // the entries would leave a gap
	}
	return err
}

func (s *Store) incoming() string { return filepath.Clean(s.cfg.Dir) + ".incoming" }

func (s *Store) finishRestore() error {
	if _, err := s.cfg.FS.Stat(s.incoming()); err != nil {
		return nil // nothing to finish
	}
	// Without a sync between them, a power failure could keep the removal and lose the rename before it.
	above := folder{s.cfg.FS, filepath.Dir(s.incoming())}
	if err := above.sync(); err != nil {
		return fmt.Errorf("move checkpoint in: %w", err)
	}
	if err := s.cfg.FS.RemoveAll(s.cfg.Dir); err != nil {
		return fmt.Errorf("remove old store: %w", err)
	}
	if err := s.cfg.FS.Rename(s.incoming(), s.cfg.Dir); err != nil {
		return fmt.Errorf("move checkpoint in: %w", err)
	}
	return above.sync()
}

// Hash gives a digest of everything the copy holds except its change log, equal on two copies at the
// same position.
func (s *Store) Hash() ([32]byte, error) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if s.restoring {
		return [32]byte{}, errRestoring
	}
	if err := s.save(); err != nil {
		return [32]byte{}, err
	}
	h := sha256.New()
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: replicatedStart})
	if err != nil {
		return [32]byte{}, fmt.Errorf("read store: %w", err)
	}
	defer it.Close()
	length := func(n int) { h.Write(binary.BigEndian.AppendUint64(nil, uint64(n))) }
	for it.First(); it.Valid(); it.Next() {
		length(len(it.Key()))
		h.Write(it.Key())
		if err := streamValue(it, length, func(b []byte) { h.Write(b) }); err != nil {
			return [32]byte{}, fmt.Errorf("read store: %w", err)
		}
	}
	return [32]byte(h.Sum(nil)), it.Error()
}
