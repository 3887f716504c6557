package graphstore

import (
	"errors"
	"io"
	"io/fs"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graphstore/internal/paged"
)

// The files that a replica derives from its records (docs/format/pages.md). They lie beside Pebble's, which ignores
// them and leaves them out of checkpoints. Losing them costs a rebuild and no data.
const (
	pagesPrefix   = "pages."
	pagesName     = pagesPrefix + "data"
	manifestName  = pagesPrefix + "manifest"
	journalPrefix = pagesPrefix + "journal."
)

// A folder is the directory of a store.
type folder struct {
	fs  vfs.FS
	dir string
}

func (cfg Config) folder() folder { return folder{cfg.Room.FS(cfg.FS), cfg.Dir} }

func (f folder) path(name string) string { return f.fs.PathJoin(f.dir, name) }

func (f folder) create(name string) (vfs.File, error) {
	return f.fs.Create(f.path(name), vfs.WriteCategoryUnspecified)
}

func (f folder) read(name string) ([]byte, error) {
	file, err := f.fs.Open(f.path(name))
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(file)
	return b, errors.Join(err, file.Close())
}

func (f folder) sync() error {
	dir, err := f.fs.OpenDir(f.dir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// remove deletes a file durably, if it exists.
func (f folder) remove(name string) error {
	switch err := f.fs.Remove(f.path(name)); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	return f.sync()
}

// removePages deletes all derived files; first the manifest, without which the others mean nothing.
func (f folder) removePages() error {
	if err := f.remove(manifestName); err != nil {
		return err
	}
	return f.removePrefixed(pagesPrefix)
}

func (f folder) removePrefixed(prefix string) error {
	names, err := f.fs.List(f.dir)
	for _, name := range names {
		if strings.HasPrefix(name, prefix) {
			err = errors.Join(err, f.remove(name))
		}
	}
	return err
}

func (f folder) has(name string) bool {
	_, err := f.fs.Stat(f.path(name))
	return err == nil
}

// pageFiles are the derived files from one Open or Restore until the next Restore or Close.
type pageFiles struct {
	folder
	file    *paged.File
	journal journal     // guarded by unsaved.saving
	serving atomic.Bool // loaded, and not yet closed or replaced
	release func()      // gives up the store's reference to file, once

	writing    sync.Mutex // one manifest at a time; taken before unsaved.saving
	manifestMu sync.Mutex
	discarded  bool // no manifest may be committed any more

	schedule manifestSchedule // guarded by applyMu
}

func (s *Store) newPageFiles() *pageFiles {
	cfg := s.cfg
	p := &pageFiles{folder: cfg.folder(), journal: journal{folder: cfg.folder()}}
	p.file = paged.NewFile(paged.FileConfig{
		Cache: cfg.PageCache.cache,
		Churn: s.upkeep.garbage,
		Open: func() (paged.Device, error) {
			f, err := p.fs.OpenReadWrite(p.path(pagesName), vfs.WriteCategoryUnspecified)
			return sparseFile{f}, err
		},
		OnFault: func(err error) error {
			if !p.serving.Load() {
				return err
			}
			return s.pageFault(p, err)
		},
	})
	p.release = sync.OnceFunc(p.file.Release)
	return p
}

// discardManifest makes the next start read, and so verify, all records.
func (p *pageFiles) discardManifest() error {
	p.manifestMu.Lock()
	defer p.manifestMu.Unlock()
	p.discarded = true
	return p.remove(manifestName)
}

// commitManifest makes a complete, synced file the manifest.
func (p *pageFiles) commitManifest(name string) error {
	p.manifestMu.Lock()
	defer p.manifestMu.Unlock()
	if p.discarded {
		return ErrDamaged
	}
	if err := p.fs.Rename(p.path(name), p.path(manifestName)); err != nil {
		return err
	}
	return p.sync()
}

// detach lets transactions go on using the pages while the folder is replaced.
func (p *pageFiles) detach() {
	p.serving.Store(false)
	p.journal.close()
	p.file.Detach()
}

// close ends all writing. The pages stay readable until the last transaction on them ends.
func (p *pageFiles) close() {
	p.serving.Store(false)
	p.journal.close()
	p.file.Seal()
	p.release()
}
