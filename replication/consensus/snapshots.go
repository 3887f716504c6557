package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/durable"
	"graticule/internal/room"
	"graticule/replication"
)

const (
	snapshotsKept = 1
	unfinished    = ".tmp" // ends the name of a snapshot that is being written
)

// snapshotStore is a group's raft.SnapshotStore (docs/format/snapshots.md). It keeps the newest snapshot, and older ones
// while they are being read. From format level 3 on a snapshot is a checkpoint that shares the store's tables
// (snapshot_linked.go); below that it is an archive in the library's layout (snapshot_archive.go).
//
// A damaged snapshot loses its content and keeps its metadata, from which raft takes the members and the last term.
type snapshotStore struct {
	life    context.Context // ends verifying
	dir     string
	level   func() replication.FormatLevel // nil means 1
	room    *room.Watch
	logger  *slog.Logger
	damaged func() // called when a snapshot was discarded; may be nil
	vital   Vital  // may be nil

	// staged is the folder that the next sink takes over if nothing was written to it.
	staged atomic.Pointer[string]

	mu     sync.Mutex
	all    []*storedSnapshot // newest first
	millis int64             // in the name of the last one
}

// storedSnapshot is a complete snapshot on disk.
type storedSnapshot struct {
	raft.SnapshotMeta
	CRC   []byte       `json:",omitempty"` // of an archive
	Files []linkedFile `json:",omitempty"` // of a linked snapshot

	dir      string
	linked   bool
	lost     atomic.Bool // its content was discarded
	outdated atomic.Bool // see RenewSnapshot
	users    int         // guarded by the store's mu
}

// openSnapshots opens the snapshots of a group, and removes what a crash has left unfinished.
func openSnapshots(life context.Context, cfg Config) (*snapshotStore, error) {
	s := &snapshotStore{
		life: life, dir: filepath.Join(cfg.Dir, "snapshots"), level: cfg.Level, room: cfg.Log.cfg.Room, logger: cfg.Logger,
	}
	s.vital, _ = cfg.Machine.(Vital)
	if err := durable.Folder(s.dir); err != nil {
		return nil, fmt.Errorf("make snapshot folder: %w", err)
	}
	scratch, err := os.ReadDir(cfg.Dir)
	for _, f := range scratch {
		if name := f.Name(); strings.HasPrefix(name, "checkpoint") || name == "incoming" || name == "own" {
			err = errors.Join(err, os.RemoveAll(filepath.Join(cfg.Dir, name)))
		}
	}
	if err = errors.Join(err, s.load()); err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	s.reap()
	return s, nil
}

func (s *snapshotStore) load() error {
	folders, err := os.ReadDir(s.dir)
	if err != nil {
		return err
	}
	for _, f := range folders {
		if !f.IsDir() {
			continue
		}
		dir := filepath.Join(s.dir, f.Name())
		if !strings.HasSuffix(dir, unfinished) {
			snap, err := loadSnapshot(dir)
			if err == nil {
				s.add(snap)
				continue
			}
			if !durable.Damaged(err) {
				return err
			}
			s.logger.Warn("a damaged snapshot is discarded", "error", err)
		}
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}
	return nil
}

func loadSnapshot(dir string) (*storedSnapshot, error) {
	snap := &storedSnapshot{dir: dir}
	err := snap.readArchiveMeta()
	if errors.Is(err, os.ErrNotExist) {
		snap.linked = true
		err = snap.readLinkedMeta()
	}
	if err != nil {
		return nil, err
	}
	if snap.ID != filepath.Base(dir) || !strings.HasPrefix(snap.ID, fmt.Sprintf("%d-%d-", snap.Term, snap.Index)) {
		return nil, &durable.FileError{Path: dir, Err: errors.New("its metadata names another snapshot")}
	}
	_, err = os.Stat(snap.content())
	snap.lost.Store(errors.Is(err, os.ErrNotExist))
	return snap, nil
}

// content returns the path of the file or folder that holds the state.
func (snap *storedSnapshot) content() string {
	if snap.linked {
		return filepath.Join(snap.dir, linkedFolder)
	}
	return filepath.Join(snap.dir, archiveFile)
}

// links reports whether new snapshots share the store's files.
func (s *snapshotStore) links() bool { return s.level != nil && s.level() >= replication.Level3 }

func (s *snapshotStore) add(snap *storedSnapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, snap)
	slices.SortFunc(s.all, func(a, b *storedSnapshot) int {
		return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Index, a.Index), cmp.Compare(b.ID, a.ID))
	})
}

// reap removes the snapshots that are superseded and not in use.
func (s *snapshotStore) reap() {
	var gone []*storedSnapshot
	s.mu.Lock()
	for i := len(s.all) - 1; i >= snapshotsKept; i-- {
		if s.all[i].users == 0 {
			gone = append(gone, s.all[i])
			s.all = slices.Delete(s.all, i, i+1)
		}
	}
	s.mu.Unlock()
	for _, snap := range gone {
		if err := os.RemoveAll(snap.dir); err != nil { // the next start tries again
			s.logger.Warn("remove an old snapshot", "error", err)
		}
	}
}

// newest returns the newest snapshot, or nil.
func (s *snapshotStore) newest() *storedSnapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.all) == 0 {
		return nil
	}
	return s.all[0]
}

// List returns the newest snapshot, if there is one.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	snap := s.newest()
	if snap == nil {
		return nil, nil
	}
	meta := snap.SnapshotMeta
	return []*raft.SnapshotMeta{&meta}, nil
}

// Open returns a snapshot as an archive. Damage, found now or while it is read, discards the snapshot.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	i := slices.IndexFunc(s.all, func(snap *storedSnapshot) bool { return snap.ID == id })
	if i < 0 {
		s.mu.Unlock()
		return nil, nil, fmt.Errorf("snapshot %s was replaced", id)
	}
	r := &snapshotReader{store: s, snap: s.all[i]}
	r.snap.users++
	s.mu.Unlock()
	verify := r.snap.verifyArchive
	if r.snap.linked {
		verify = r.snap.verifyLinked
	}
	if err := verify(); err != nil {
		return nil, nil, errors.Join(r.failed(err), r.Close())
	}
	meta := r.snap.SnapshotMeta
	return &meta, r, nil
}

// discard removes the content of a snapshot that cause shows to be damaged.
func (s *snapshotStore) discard(snap *storedSnapshot, cause error) {
	if !snap.lost.Swap(true) {
		s.logger.Warn("a damaged snapshot is discarded", "error", errors.Join(cause, os.RemoveAll(snap.content())))
	}
	if s.damaged != nil {
		s.damaged()
	}
}

// snapshotReader keeps a snapshot on disk until it is closed.
type snapshotReader struct {
	store   *snapshotStore
	snap    *storedSnapshot
	archive io.ReadCloser // nil until the first Read
	closed  bool
}

func (r *snapshotReader) Read(p []byte) (int, error) {
	if r.archive == nil {
		archive, err := r.snap.openContent()
		if err != nil {
			return 0, r.failed(err)
		}
		r.archive = archive
	}
	n, err := r.archive.Read(p)
	return n, r.failed(err)
}

func (snap *storedSnapshot) openContent() (io.ReadCloser, error) {
	if snap.linked {
		return packed(snap.content()), nil
	}
	return os.Open(snap.content())
}

// failed returns err, having discarded the snapshot if err means damage.
func (r *snapshotReader) failed(err error) error {
	if !errors.Is(err, io.EOF) && durable.Damaged(err) {
		r.store.discard(r.snap, err)
	}
	return err
}

func (r *snapshotReader) Close() (err error) {
	if r.closed {
		return nil
	}
	if r.closed = true; r.archive != nil {
		err = r.archive.Close()
	}
	r.store.mu.Lock()
	r.snap.users--
	r.store.mu.Unlock()
	r.store.reap()
	return err
}

// Create begins a snapshot.
func (s *snapshotStore) Create(
	version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport,
) (raft.SnapshotSink, error) {
	return s.create(raft.SnapshotMeta{
		Version: version, Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex,
	})
}

func (s *snapshotStore) create(meta raft.SnapshotMeta) (*snapshotSink, error) {
	s.mu.Lock()
	s.millis = max(s.millis+1, time.Now().UnixMilli())
	for _, snap := range s.all { // one at the same index must sort behind the new one, whatever the clock says
		var term, index, millis int64
		if _, err := fmt.Sscanf(snap.ID, "%d-%d-%d", &term, &index, &millis); err == nil {
			s.millis = max(s.millis, millis+1)
		}
	}
	meta.ID, meta.Size = fmt.Sprintf("%d-%d-%d", meta.Term, meta.Index, s.millis), 0
	s.mu.Unlock()
	snap := &storedSnapshot{SnapshotMeta: meta, dir: filepath.Join(s.dir, meta.ID+unfinished)}
	if err := os.Mkdir(snap.dir, 0o700); err != nil {
		return nil, fmt.Errorf("begin snapshot: %w", err)
	}
	return &snapshotSink{store: s, snap: snap}, nil
}

// snapshotSink is a snapshot being made. Whatever fails, it leaves a complete snapshot or nothing.
type snapshotSink struct {
	store   *snapshotStore
	snap    *storedSnapshot
	archive *archiveWriter // nil until the first Write
	ended   bool
}

func (k *snapshotSink) ID() string { return k.snap.ID }

// Write appends to the snapshot's archive.
func (k *snapshotSink) Write(p []byte) (n int, err error) {
	if k.archive == nil {
		if k.archive, err = newArchiveWriter(k.snap.content()); err != nil {
			return 0, err
		}
	}
	return k.archive.Write(p)
}

// Close makes the snapshot durable and the older ones obsolete.
func (k *snapshotSink) Close() error {
	if k.ended {
		return nil
	}
	var err error
	switch staged := k.store.staged.Load(); {
	case k.archive != nil:
		err = k.archive.finish(k.snap)
	case k.snap.linked:
	case staged != nil:
		err = k.adopt(*staged, true)
	default:
		err = errors.New("the snapshot is empty")
	}
	final := strings.TrimSuffix(k.snap.dir, unfinished)
	if err == nil {
		err = os.Rename(k.snap.dir, final)
	}
	if err == nil {
		k.snap.dir = final
		err = durable.Sync(k.store.dir)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("finish snapshot: %w", err), k.Cancel())
	}
	k.ended = true
	k.store.add(k.snap)
	k.store.reap()
	return nil
}

// Cancel removes what was written.
func (k *snapshotSink) Cancel() error {
	if k.ended {
		return nil
	}
	if k.ended = true; k.archive != nil {
		_ = k.archive.file.Close() // perhaps for the second time
	}
	return os.RemoveAll(k.snap.dir)
}

// save completes the snapshot with the checkpoint in dir, which it may move away.
func (k *snapshotSink) save(dir string) error {
	fill := k.pack
	if k.store.links() {
		fill = k.link
	}
	if err := fill(dir); err != nil {
		return errors.Join(err, k.Cancel())
	}
	return k.Close()
}
