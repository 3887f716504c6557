package graphstore

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"graticule/graphstore/internal/paged"
	"graticule/internal/durable"
)

// Scrub reads every table and every page from the disk once and verifies it, beside reads and writes. It calls pace
// after each read with its size; pace may block until its context ends, and an error of it ends the scrub.
//
// Damage is handled as if a query had met it (Config.OnDamage), and the returned error matches ErrDamaged. Close and
// Restore end a scrub with ErrClosed.
func (s *Store) Scrub(ctx context.Context, pace func(ctx context.Context, bytes int) error) error {
	s.applyMu.Lock()
	working := s.working
	if working.Err() != nil {
		s.applyMu.Unlock()
		return ErrClosed
	}
	s.workers.Add(1)
	s.applyMu.Unlock()
	defer s.workers.Done()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(working, func() { cancel(ErrClosed) })()

	read := func(n int) error { return errors.Join(pace(ctx, n), context.Cause(ctx)) }
	err := s.verifyTables(ctx, nil, read)
	if err != nil && !errors.Is(err, ErrDamaged) {
		return err
	}
	return errors.Join(err, s.verifyPages(read))
}

// verifyTables verifies the tables in use that are wanted, and has the damaged ones repaired. It returns the first
// damage, or an error that ended it early. wanted and read may be nil.
func (s *Store) verifyTables(ctx context.Context, wanted func(name string) bool, read func(int) error) (damage error) {
	dir := s.cfg.folder()
	names, err := s.tableNames()
	if err != nil {
		missing := &durable.FileError{Path: dir.dir, Err: err}
		s.damage.noteTable(missing)
		return missing
	}
	for _, name := range names {
		if wanted != nil && !wanted(name) {
			continue
		}
		err := verifyTable(ctx, dir, name, read)
		if errors.Is(err, fs.ErrNotExist) {
			if now, _ := s.tableNames(); !slices.Contains(now, name) { // compacted meanwhile
				continue
			}
			err = &durable.FileError{Path: dir.path(name), Err: fs.ErrNotExist}
		}
		var file *durable.FileError
		if errors.As(err, &file) {
			if s.damage.noteTable(file); damage == nil {
				damage = file
			}
		} else if err != nil {
			return err
		}
	}
	return damage
}

// tableNames lists the files of the tables in use. It fails if one was missing at Open.
func (s *Store) tableNames() (names []string, err error) {
	levels, err := s.db.SSTables()
	for _, t := range slices.Concat(levels...) {
		names = append(names, tableName(t))
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

func verifyTable(ctx context.Context, dir folder, name string, read func(int) error) error {
	f, err := dir.fs.Open(dir.path(name))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	var r io.ReaderAt = f
	if read != nil {
		r = pacedReader{f, read}
	}
	return durable.VerifyTable(ctx, dir.path(name), r, info.Size())
}

type pacedReader struct {
	io.ReaderAt
	read func(int) error
}

func (r pacedReader) ReadAt(b []byte, offset int64) (int, error) {
	n, err := r.ReaderAt.ReadAt(b, offset)
	if err := r.read(n); err != nil {
		return 0, err
	}
	return n, err
}

func (s *Store) verifyPages(read func(int) error) (damage error) {
	p := s.pages.Load()
	scrub := p.file.NewScrub(s.state.Load().encode)
	for {
		n, err := scrub.Next()
		switch {
		case errors.Is(err, paged.ErrRewritten):
			if damage == nil { // one report for a file that is damaged all over
				damage = &durable.FileError{Path: p.path(pagesName), Err: err}
				s.report(Damage{damage, Repaired})
			}
		case err == io.EOF:
			return damage
		case err != nil:
			return err
		}
		if err := read(n); err != nil {
			return err
		}
	}
}
