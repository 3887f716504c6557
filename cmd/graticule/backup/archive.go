package backup

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"graticule/catalog/export"
	"graticule/internal/host"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

func openArchive(ctx context.Context, storage objectstore.Options, location string) (*archive.Archive, error) {
	tree, err := storage.OpenTree(ctx, location)
	if err != nil {
		return nil, err
	}
	return archive.Open(ctx, tree)
}

// parsePoint reads a transaction id or a time. A time without a zone is in UTC, as for neo4j-admin.
func parsePoint(flag, text string) (archive.Until, error) {
	if text == "" {
		return archive.Until{}, nil
	}
	if txn, err := strconv.ParseUint(text, 10, 63); err == nil && txn > 0 {
		return archive.Until{Txn: txn}, nil
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02T15:04:05", "2006-01-02T15:04Z07:00"} {
		if t, err := time.Parse(layout, text); err == nil && t.Year() >= 1970 && t.Year() < 2262 {
			return archive.Until{Time: t.UTC()}, nil
		}
	}
	return archive.Until{}, fmt.Errorf("--%s %q: expected a time such as 2026-03-01T12:00:00Z, or a transaction id", flag, text)
}

// readArchivedSystem returns the users, roles and aliases as they were at a point, and the content that they were read from.
func readArchivedSystem(ctx context.Context, a *archive.Archive, until archive.Until, keys backup.Identities) (archive.Base, []byte, error) {
	c, bases, err := a.Plan(ctx, until)
	if err != nil {
		return archive.Base{}, nil, err
	}
	if err := c.Ending.Covers(until); err != nil {
		return archive.Base{}, nil, fmt.Errorf("archive %s: %w", a, err)
	}
	// Each change is a base, so the next one is where a restore to a time stops.
	if i := slices.IndexFunc(c.Bases, func(b archive.Base) bool { return !until.Allows(b) }); i >= 0 && !until.Time.IsZero() {
		if err := c.Status.CheckStop(until, c.Bases[i].Index, c.Bases[i].Time, host.FromContext(ctx).Now()); err != nil {
			return archive.Base{}, nil, fmt.Errorf("archive %s: %w", a, err)
		}
	}
	content, err := readSystemBase(ctx, a, bases[0], keys)
	return bases[0], content, err
}

func readSystemBase(ctx context.Context, a *archive.Archive, b archive.Base, keys backup.Identities) ([]byte, error) {
	var content []byte
	err := a.ReadBase(ctx, b, keys, nil, func(r io.Reader) (err error) {
		content, err = backup.ReadDocument(r, export.FileName, export.MaxSize)
		return err
	})
	return content, err
}
