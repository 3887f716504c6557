package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"graticule/internal/objectstore"
)

// file is a backup as its name describes it.
type file struct {
	name, database string
	taken          time.Time
}

var fileName = regexp.MustCompile(`^([^/\\]+)-(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)\.backup$`)

// parseName is the inverse of backup.Meta.FileName.
func parseName(name string) (file, bool) {
	match := fileName.FindStringSubmatch(name)
	if match == nil {
		return file{}, false
	}
	taken, err := time.Parse("2006-01-02T15-04-05", match[2])
	return file{name, match[1], taken}, err == nil
}

// listBackups returns the backups in a folder, newest first. Other files are ignored.
func listBackups(ctx context.Context, folder objectstore.Folder) ([]file, error) {
	names, err := folder.List(ctx)
	if err != nil {
		return nil, err
	}
	var files []file
	for _, name := range names {
		if f, ok := parseName(name); ok {
			files = append(files, f)
		}
	}
	slices.SortFunc(files, func(a, b file) int { return b.taken.Compare(a.taken) })
	return files, nil
}

// retention keeps the newest count backups of a database and those younger than days. The zero value keeps all.
type retention struct{ count, days int }

func (r retention) validate() error {
	if r.count < 0 || r.days < 0 {
		return errors.New("--keep and --keep-days must not be negative")
	}
	return nil
}

// apply considers only backups older than the one just written, so files dated by a wrong clock cannot displace it.
func (r retention) apply(ctx context.Context, folder objectstore.Folder, written file, log io.Writer) error {
	if r == (retention{}) {
		return nil
	}
	files, err := listBackups(ctx, folder)
	if err != nil {
		return err
	}
	kept := 1
	for _, f := range files {
		if f.database != written.database || !f.taken.Before(written.taken) {
			continue
		}
		if kept < r.count || written.taken.Sub(f.taken).Hours()/24 < float64(r.days) {
			kept++
			continue
		}
		if err := folder.Delete(ctx, f.name); err != nil {
			return err
		}
		_, _ = fmt.Fprintf(log, "%s: deleted\n", folder.Locate(f.name))
	}
	return nil
}
