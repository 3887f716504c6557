package backup

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/catalog/export"
	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/objectstore"
	"graticule/replication/archive"
	"graticule/replication/backup"
)

func second(n float64) time.Time {
	return time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(n * float64(time.Second)))
}

// lostCluster is a folder with the archives of system and of the database shop, whose last commit is at second 10.
type lostCluster struct {
	t            *testing.T
	dir          string
	system, shop *archive.Archive
	changes      uint64
}

func newLostCluster(t *testing.T) *lostCluster {
	c := &lostCluster{t: t, dir: t.TempDir()}
	claim := func(name string) *archive.Archive {
		tree, err := objectstore.Options{}.OpenTree(t.Context(), filepath.Join(c.dir, name))
		c.check(err)
		a, err := archive.Claim(t.Context(), tree, archive.NewOwner("cluster", name, name, 0))
		c.check(err)
		return a
	}
	c.system, c.shop = claim("system"), claim("shop")
	c.putBase(c.shop, 5, 10, nil)
	c.define(0, true, false)
	return c
}

func (c *lostCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *lostCluster) putBase(a *archive.Archive, index uint64, at float64, content []byte) {
	base := archive.Base{Index: index, Time: second(at), Taken: second(at)}
	_, err := a.PutBase(c.t.Context(), base, backup.Recipients{}, func(w io.Writer) error {
		return backup.WriteDocument(w, backup.Meta{Database: a.Database, ID: a.ID}, export.FileName, content, c.t.TempDir())
	})
	c.check(err)
}

// define archives a state of system.
func (c *lostCluster) define(at float64, archived, stopped bool) {
	d := export.Database{Name: "shop", ID: "shop", Primaries: 1, Offline: stopped}
	if archived {
		d.Archive.URI = filepath.Join(c.dir, "shop")
	}
	system := export.Of(new(catalog.State))
	system.Databases = []export.Database{d}
	content, err := system.Encode()
	c.check(err)
	c.changes++
	c.putBase(c.system, c.changes, at, content)
}

func (c *lostCluster) putStatus(at, stored float64) {
	c.check(c.shop.PutStatus(c.t.Context(), archive.Status{Time: second(at), Interval: 10 * time.Second}))
	c.check(os.Chtimes(filepath.Join(c.dir, "shop", c.shop.History, "status"), second(stored), second(stored)))
}

func (c *lostCluster) putBackup(named, lastCommit float64) string {
	meta := backup.Meta{Database: "shop", ID: "shop", Time: second(lastCommit)}
	file, err := os.Create(filepath.Join(c.dir, meta.FileName(second(named))))
	c.check(err)
	c.check(backup.WriteDocument(file, meta, "content", nil, c.t.TempDir()))
	c.check(file.Close())
	return file.Name()
}

// emptyCluster takes every statement, and answers a CREATE with its notes.
type emptyCluster struct {
	session
	notes []httpclient.Note
}

func (e emptyCluster) SystemWithNotes(_ context.Context, statement string, _ map[string]any) (
	[]httpclient.Row, []httpclient.Note, error,
) {
	if strings.Contains(statement, "CREATE") {
		return nil, e.notes, nil
	}
	return nil, nil, nil
}

func (c *lostCluster) options(until float64) *restoreOptions {
	point := archive.Until{Time: second(until)}
	return &restoreOptions{from: c.dir, until: point.String(), point: point, log: io.Discard}
}

func (c *lostCluster) rebuild(until float64, notes ...httpclient.Note) (string, error) {
	o, out := c.options(until), new(strings.Builder)
	from, err := o.archivedCluster(c.t.Context(), c.system, out)
	c.check(err)
	err = o.rebuild(c.t.Context(), out, emptyCluster{notes: notes}, from, []string{"shop"})
	return out.String(), err
}

func TestAStoppedDatabaseIsCompleteOnlyIfItsArchiveReachesTheStop(t *testing.T) {
	silent := []httpclient.Note{{Code: "Neo.ClientNotification.Database.RestoreIncomplete", Description: "silent"}}
	for name, c := range map[string]struct {
		status, stored, until float64
		notes                 []httpclient.Note
		complete              bool
	}{
		"a status at the stop":              {99, 99, 500, silent, true},
		"one that was stored again then":    {90, 100, 500, silent, true},
		"an outage":                         {50, 50, 500, silent, false},
		"one that began just before":        {90, 90, 500, silent, false},
		"one too short for servers to note": {90, 90, 101, nil, false},
		"a copy of an archive with one":     {50, 900, 500, silent, false},
		"one after an earlier stop":         {20, 20, 500, silent, false},
	} {
		lost := newLostCluster(t)
		lost.define(20, true, true)
		lost.define(30, true, false)
		lost.define(100, true, true)
		lost.define(300, true, true) // a change of something else
		lost.putStatus(c.status, c.stored)
		if _, err := lost.rebuild(c.until, c.notes...); (err == nil) != c.complete {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestABackupWithCommitsAfterUntilGivesWayToAnOlderOne(t *testing.T) {
	lost := newLostCluster(t)
	older, newer := lost.putBackup(20, 19), lost.putBackup(50, 50.6)
	for _, archived := range []bool{true, false} {
		lost.define(15+float64(lost.changes), archived, false)
		for until, want := range map[float64]string{50: older, 50.5: older, 50.7: newer} {
			if out, _ := lost.rebuild(until); !strings.Contains(out, "shop: from "+want) {
				t.Errorf("archived %t, until %v: want %s, got %s", archived, until, want, out)
			}
		}
	}
	for until, want := range map[float64]string{50: newer, 50.5: older} {
		if got, err := lost.options(until).newestBackups(t.Context(), true); got["shop"].location != want {
			t.Errorf("from backups alone, until %v: want %s, got %+v, %v", until, want, got, err)
		}
	}
}

func TestABackupThatIsOlderThanAFormerArchiveFallsShort(t *testing.T) {
	lost := newLostCluster(t)
	lost.putBackup(5, 4)
	lost.define(20, false, false)
	out, err := lost.rebuild(100)
	if err == nil || !strings.Contains(err.Error(), "--from-path "+filepath.Join(lost.dir, "shop")) {
		t.Errorf("got %v", err)
	}
	if !strings.Contains(out, "it lacks what was committed after 2020-01-01T00:00:05Z") {
		t.Errorf("the age of the backup is not told: %s", out)
	}
	lost.putBackup(15, 10)
	if _, err := lost.rebuild(100); err != nil {
		t.Errorf("with a backup of all that the archive has: %v", err)
	}
}
