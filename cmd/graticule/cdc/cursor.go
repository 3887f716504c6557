package cdc

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"graticule/internal/bom"
	"graticule/internal/durable"
)

var identifierPattern = regexp.MustCompile(`^[\w=-]{1,256}$`)

// readCursor returns the identifier in a file, or "" if there is no such file yet.
func readCursor(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(filepath.Dir(path)); err != nil { // before a snapshot is printed in vain
			return "", fmt.Errorf("--cursor: %w", err)
		}
		return "", nil
	} else if err != nil {
		return "", fmt.Errorf("--cursor: %w", err)
	}
	defer file.Close()
	b, err := io.ReadAll(io.LimitReader(bom.NewReader(file), 4096))
	if err != nil {
		return "", fmt.Errorf("--cursor: %w", err)
	}
	id := strings.TrimSpace(string(b))
	if !identifierPattern.MatchString(id) { // "" would mean now, and skip events
		return "", fmt.Errorf("--cursor: %s holds no change identifier; remove the file to begin anew", path)
	}
	return id, nil
}

// checkpoint writes out the printed lines, and then their position.
func (f *follower) checkpoint() error {
	if err := f.out.Flush(); err != nil {
		return fmt.Errorf("write events: %w", err)
	}
	if f.cursor == "" || f.position == f.saved {
		return nil
	}
	if file, ok := f.stdout.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			if err := file.Sync(); err != nil {
				return fmt.Errorf("write events: %w", err)
			}
		}
	}
	if err := durable.Replace(f.cursor, []byte(f.position+"\n"), 0o600); err != nil {
		return fmt.Errorf("save the cursor: %w", err)
	}
	f.saved = f.position
	return nil
}
