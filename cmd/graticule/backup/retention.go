package backup

import (
	"cmp"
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
	named          time.Time // by the clock of the machine that ran the command
	taken          time.Time // named, or when the storage received it if that is clearly earlier
}

// clockSlack is how far the clocks of the command and the storage may differ unnoticed.
const clockSlack = time.Minute

var fileName = regexp.MustCompile(`^([^/\\]+)-(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)\.backup$`)

// parseName is the inverse of backup.Meta.FileName.
func parseName(name string) (file, bool) {
	match := fileName.FindStringSubmatch(name)
	if match == nil {
		return file{}, false
	}
	taken, err := time.Parse("2006-01-02T15-04-05", match[2])
	return file{name, match[1], taken, taken}, err == nil
}

// listBackups returns the backups in a folder, newest first. Other files are ignored.
func listBackups(ctx context.Context, folder objectstore.Folder) ([]file, error) {
	stored, err := folder.Files(ctx)
	if err != nil {
		return nil, err
	}
	var files []file
	for _, s := range stored {
		if f, ok := parseName(s.Name); ok {
			if s.Modified.Unix() > 0 && f.named.Sub(s.Modified) > clockSlack { // a file is named before it is stored
				f.taken = s.Modified.UTC()
			}
			files = append(files, f)
		}
	}
	slices.SortFunc(files, func(a, b file) int { return cmp.Or(b.taken.Compare(a.taken), b.named.Compare(a.named)) })
	return files, nil
}

// dispute says that the storage contradicts the time in the name, or is "".
func (f file) dispute() string {
	if f.taken.Equal(f.named) {
		return ""
	}
	return fmt.Sprintf("%s counts as taken at %s, when it was stored: the clock that named it was ahead, or that of the storage behind",
		f.name, f.taken.Format(time.RFC3339))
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
// Ages go by the earliest of three clocks: this one, that of the storage, and the server's (served; zero if not known).
func (r retention) apply(ctx context.Context, folder objectstore.Folder, written file, served time.Time, log io.Writer) error {
	if r == (retention{}) {
		return nil
	}
	files, err := listBackups(ctx, folder)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(files, func(f file) bool { return f.name == written.name }); i >= 0 {
		written = files[i]
	}
	if dispute := written.dispute(); dispute != "" {
		_, _ = fmt.Fprintln(log, "warning:", dispute)
	}
	now, kept := written.taken, 1
	if r.days > 0 && !served.IsZero() && now.Sub(served) > clockSlack {
		now = served
		_, _ = fmt.Fprintf(log, "warning: --keep-days goes by the server's time, %s, since this clock is ahead of it\n", now.Format(time.RFC3339))
	}
	for _, f := range files {
		if f.database != written.database || !f.taken.Before(written.taken) {
			continue
		}
		if kept < r.count || r.days > 0 && now.Sub(f.taken).Hours()/24 < float64(r.days) {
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
