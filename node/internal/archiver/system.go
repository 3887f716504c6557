package archiver

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"time"

	"graticule/catalog"
	"graticule/catalog/export"
	"graticule/node/internal/local"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

// SystemOwner returns the identity under which users, roles and aliases are archived.
func SystemOwner(cluster string) archive.Owner {
	return archive.NewOwner(cluster, cluster, local.SystemGroup, 0)
}

// RunSystem archives the system database while this server leads it, until ctx ends. That archive has no log: each
// change gives a base, which is a small document.
func (s *Service) RunSystem(ctx context.Context) {
	var u *systemUploader
	for {
		state, changed := s.Catalog.State()
		g, config := s.System.Group(), state.SystemArchive
		if config.URI == "" || g == nil || !g.IsLeader() {
			u = nil
			s.boards.Delete(local.SystemGroup)
		} else {
			if u == nil || !continues(u.config, config) {
				u = &systemUploader{s: s, config: config, board: newBoard(config.URI), report: Report{Server: s.ID, URI: config.URI}}
				s.boards.Store(local.SystemGroup, u.board)
			}
			u.config = config
			u.step(ctx)
		}
		if config.URI != "" {
			if !local.Sleep(ctx, local.LookAgain) {
				return
			}
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
	}
}

type systemUploader struct {
	s      *Service
	config catalog.Archive
	board  *board
	report Report

	archive    *archive.Archive
	contents   archive.Contents
	stored     *catalog.State // whose export is archived
	nextSurvey time.Time
	nextWatch  time.Time
}

func (u *systemUploader) location(state *catalog.State) location {
	return location{u.s, local.SystemGroup, u.config.URI, SystemOwner(state.ClusterAs(u.s.CloneName))}
}

func (u *systemUploader) step(ctx context.Context) {
	state, index := u.s.Catalog.Basis()
	u.board.observe(index, time.Now())
	err := u.upload(ctx, state, index)
	if err != nil && u.report.Error == "" && ctx.Err() == nil {
		u.s.Log.Warn("the archive cannot be written", "database", local.SystemGroup, "archive", u.config.URI, "error", err)
	}
	if u.report.Error = ""; err != nil {
		u.report.Error, u.archive = err.Error(), nil
	} else {
		oldest, newest := u.contents.Bases[0], u.contents.Bases[len(u.contents.Bases)-1]
		u.report.Started, u.report.Restorable, u.report.Archived = true, true, index
		u.report.First, u.report.From, u.report.Until = oldest.Index, oldest.Time, newest.Time
	}
	u.board.post(u.report, time.Now())
}

func (u *systemUploader) upload(ctx context.Context, state *catalog.State, index uint64) error {
	if u.archive == nil || time.Now().After(u.nextSurvey) {
		if err := u.survey(ctx, state); err != nil {
			return err
		}
	}
	if time.Now().After(u.nextWatch) {
		u.location(state).keep(ctx, u.archive)
		u.nextWatch = time.Now().Add(watchInterval)
	}
	if state == u.stored {
		return nil
	}
	content, err := export.Of(state).Encode()
	if err != nil {
		return err
	}
	hash, now := archive.Hash{Index: index, Sum: sha256.Sum256(content)}, u.s.Clock.Now().UTC()
	base := archive.Base{Index: index, Time: now, Taken: now, Keys: archive.KeysOf(u.config.Recipients)}
	if c := &u.contents; len(c.Bases) > 0 {
		newest := c.Bases[len(c.Bases)-1]
		if newest.Index > index {
			return fmt.Errorf("%s: %w", u.archive, errDiverged)
		}
		if n := len(c.Hashes); n > 0 && c.Hashes[n-1] == (archive.Hash{Index: newest.Index, Sum: hash.Sum}) && newest.Keys == base.Keys {
			u.stored = state
			return nil
		}
		if !now.After(newest.Time) { // the last leader's clock was ahead
			base.Time = newest.Time.Add(1)
		}
	}
	to, err := backup.ParseRecipients(u.config.Recipients)
	if err != nil {
		return err
	}
	meta := backup.Meta{Database: local.SystemGroup, ID: u.archive.ID, Time: base.Time, Version: local.Version}
	meta.Position.Index = index
	base, err = u.archive.PutBase(ctx, base, to, func(w io.Writer) error {
		return backup.WriteDocument(w, meta, export.FileName, content, u.s.Path(local.Checkpoints))
	})
	if err == nil {
		err = u.archive.PutHash(ctx, hash)
	}
	if err == nil {
		err = u.location(state).verify(ctx, u.archive)
	}
	if err == nil {
		u.stored, u.contents.Bases, u.contents.Hashes = state, append(u.contents.Bases, base), append(u.contents.Hashes, hash)
	}
	return err
}

// survey reads the archive anew, and applies retention.
func (u *systemUploader) survey(ctx context.Context, state *catalog.State) error {
	a, err := u.location(state).open(ctx, u.report.Started)
	if err != nil {
		return err
	}
	var all archive.Contents
	if all.Bases, err = a.Bases(ctx); err != nil {
		return err
	}
	if all.Hashes, err = a.Hashes(ctx); err != nil {
		return err
	}
	expired, kept := all.Split(u.s.Clock.Horizon().Add(-retention(u.config)))
	u.archive, u.contents, u.stored, u.report.Warning = a, kept, nil, ""
	u.nextSurvey = time.Now().Add(min(retention(u.config)/4, surveyIntervalMax))
	_ = a.Renew(ctx) // a bucket may forbid it, and then expires nothing either
	if err := a.Delete(ctx, expired); err != nil {
		u.report.Warning = "retention cannot delete: " + err.Error()
	}
	return nil
}
