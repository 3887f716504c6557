package graphstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"graticule/graphstore/internal/paged"
	"graticule/internal/durable"
	"graticule/status"
)

// Damage is a report to Config.OnDamage.
type Damage struct {
	Err   error // names the file, and matches ErrDamaged
	Stage DamageStage
}

// DamageStage says what becomes of damage.
type DamageStage int

const (
	// Repairing means that a table is being written again from the pages. Reads go on; a long repair delays Apply.
	Repairing DamageStage = iota
	// Repaired means that the store is sound again. Checkpoints from before may still hold the damaged file.
	Repaired
	// PagesLost means that the store must be closed. The next Open rebuilds the pages from the records, unless Close
	// reports RecordsLost.
	PagesLost
	// RecordsLost means that the store must be closed, and replaced from another source. Its files stay as they are.
	RecordsLost
)

// damage is what is known to be wrong with an open store. Pebble and page reads report here from any goroutine.
type damage struct {
	found   chan struct{} // wakes the goroutine that mends
	mending sync.Mutex
	repairs atomic.Uint64 // changes before and after each repair

	mu       sync.Mutex
	tables   map[string]error // damaged, by file name
	suspects map[string]bool  // to be verified, by file name or anyTable
	stop     *Damage          // why the store must be closed
}

const anyTable = ""

func (d *damage) noteTable(e *durable.FileError) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		d.tables = map[string]error{}
	}
	d.tables[filepath.Base(e.Path)] = e
	signal(d.found)
}

func (d *damage) suspect(table string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.suspects == nil {
		d.suspects = map[string]bool{}
	}
	d.suspects[table] = true
	signal(d.found)
}

// stopped returns why the store must be closed, or nil.
func (d *damage) stopped() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.stop == nil {
		return nil
	}
	return d.stop.Err
}

// Suspect tells the store of an error from copying one of its checkpoints, which share its tables. If the error means
// damage, the store verifies its own files in the background and repairs them. Other errors are ignored.
func (s *Store) Suspect(err error) {
	var file *durable.FileError
	if errors.As(err, &file) && durable.IsTable(file.Path) {
		s.damage.suspect(filepath.Base(file.Path))
	} else if errors.Is(err, ErrDamaged) {
		s.damage.suspect(anyTable)
	}
}

// suspectAfter has the tables verified after an error of Pebble that has no other explanation, and reports whether it
// did. Pebble does not call a table corrupt that was cut short or cannot be read.
func (s *Store) suspectAfter(err error) bool {
	var fault *paged.Fault
	explained := []error{syscall.ENOSPC, context.Canceled, ErrNoChecksum}
	if err == nil || errors.As(err, &fault) || slices.ContainsFunc(explained, func(e error) bool { return errors.Is(err, e) }) {
		return false
	}
	s.damage.suspect(anyTable)
	return true
}

// asDamage makes an error of opening a store match ErrDamaged if that is what it means.
func asDamage(err error) error {
	if !errors.Is(err, ErrDamaged) && (durable.Damaged(err) || errors.Is(err, ErrBadChangeset)) {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	return err
}

func (s *Store) report(d Damage) {
	if s.cfg.OnDamage != nil {
		s.cfg.OnDamage(d)
	} else if d.Stage == RecordsLost {
		s.cfg.OnFatal(errors.Join(d.Err, s.pages.Load().discardManifest()))
	} else {
		s.cfg.Logger.Error("the store is damaged", "error", d.Err, "repaired", d.Stage == Repaired)
	}
}

// stopFor reports damage that needs the store closed, unless as much was reported before.
func (s *Store) stopFor(d Damage) {
	s.damage.mu.Lock()
	worse := s.damage.stop == nil || s.damage.stop.Stage < d.Stage
	if worse {
		s.damage.stop = &d
	}
	s.damage.mu.Unlock()
	if worse {
		s.report(d)
	}
}

func damagedStatus() *status.Error {
	return status.New(status.DatabaseUnavailable, "50N42", "This server's replica of the database is damaged and is being rebuilt; run the transaction again.")
}

// pageFault reports a page that cannot be read, and returns the error for whoever needed it.
func (s *Store) pageFault(p *pageFiles, cause error) error {
	err := &durable.FileError{Path: p.path(pagesName), Err: cause}
	if s.cfg.OnDamage == nil {
		s.cfg.OnFatal(errors.Join(fmt.Errorf("%w; the next start rebuilds this file from the records", err), p.discardManifest()))
	} else {
		s.stopFor(Damage{err, PagesLost})
	}
	return errors.Join(damagedStatus(), err)
}

// catching returns the Fault with which f panics.
func catching(f func()) (err error) {
	defer paged.Catch(&err)
	f()
	return nil
}

// mendPause is the least time between two rounds of verifying and repairing in the background.
const mendPause = time.Second

func (s *Store) mendPaced(ctx context.Context) {
	began := time.Now()
	if err := s.mend(ctx); err != nil && ctx.Err() == nil && s.damage.stopped() == nil {
		s.cfg.Logger.Warn("a damaged table is not repaired yet", "store", s.cfg.Dir, "error", err)
		s.suspectAfter(err) // a neighbour may be damaged too
		signal(s.damage.found)
	}
	sleep(ctx, max(mendPause, time.Since(began)))
}

// mend verifies the suspect tables and repairs the damaged ones. The caller must not hold applyMu.
func (s *Store) mend(ctx context.Context) error {
	s.damage.mending.Lock()
	defer s.damage.mending.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.mendWith(ctx, s.withoutApply)
}

// mendWith is mend for a caller that says how to keep Apply out.
func (s *Store) mendWith(ctx context.Context, withoutApply func(func())) error {
	d := &s.damage
	d.mu.Lock()
	suspects := d.suspects
	d.suspects = nil
	d.mu.Unlock()
	if len(suspects) > 0 {
		err := s.verifyTables(ctx, func(name string) bool { return suspects[name] || suspects[anyTable] }, nil)
		if err != nil && !errors.Is(err, ErrDamaged) {
			return err
		}
	}
	d.mu.Lock()
	damaged := maps.Clone(d.tables)
	d.mu.Unlock()
	if span, cause := s.spanOf(damaged); cause != nil {
		s.report(Damage{cause, Repairing})
		err := s.rewrite(ctx, span, withoutApply)
		if fault := new(*paged.Fault); errors.As(err, fault) {
			s.stopFor(Damage{fmt.Errorf("%w, and so are the pages that could repair it", cause), RecordsLost})
		}
		if err != nil {
			return err
		}
		s.report(Damage{cause, Repaired})
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.tables, func(name string, _ error) bool { return damaged[name] != nil })
	return nil
}

// closeDamaged is Close after PagesLost or RecordsLost. The pages are given up only once all records are known to be
// sound: until then they may be the only copy of some. The caller holds applyMu, and no background work runs.
func (s *Store) closeDamaged() error {
	s.damage.mu.Lock()
	stage := s.damage.stop.Stage
	s.damage.mu.Unlock()
	var err error
	if stage == PagesLost {
		s.damage.suspect(anyTable)
		if err = s.mendWith(context.Background(), func(f func()) { f() }); err == nil {
			_ = s.save() // what needs a damaged page is applied again from the log
			err = s.pages.Load().discardManifest()
		}
	}
	return errors.Join(err, s.db.Close())
}
