package cdc

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"graticule/internal/bom"
)

// positions are change identifiers by the names of the databases behind a composite. That of an ordinary database is
// the only one, and has the name "".
type positions map[string]string

// cursorMax limits a cursor file, in bytes.
const cursorMax = 4 << 20

var (
	identifierPattern = regexp.MustCompile(`^[\w=-]{1,256}$`)
	namedPattern      = regexp.MustCompile(`^([\w.-]+)=([\w-]{1,256})$`)
)

// parsePositions reads one identifier, or items DATABASE=ID between commas or white space. It returns nil otherwise.
func parsePositions(text string) positions {
	items := strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	all := positions{}
	for _, item := range items {
		switch m := namedPattern.FindStringSubmatch(item); {
		case m != nil && all[strings.ToLower(m[1])] == "":
			all[strings.ToLower(m[1])] = m[2]
		case len(items) == 1 && identifierPattern.MatchString(item):
			all[""] = item
		default:
			return nil
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

func (p positions) encode() (text []byte) {
	for _, database := range slices.Sorted(maps.Keys(p)) {
		if database != "" {
			text = append(append(text, database...), '=')
		}
		text = append(append(text, p[database]...), '\n')
	}
	return text
}

// readCursor returns the positions in a file, or nil if there is no such file yet.
func readCursor(path string) (positions, error) {
	if path == "" {
		return nil, nil
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(filepath.Dir(path)); err != nil { // before a snapshot is printed in vain
			return nil, fmt.Errorf("--cursor: %w", err)
		}
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("--cursor: %w", err)
	}
	defer file.Close()
	b, err := io.ReadAll(io.LimitReader(bom.NewReader(file), cursorMax))
	if err != nil {
		return nil, fmt.Errorf("--cursor: %w", err)
	}
	saved := parsePositions(string(b))
	if saved == nil || len(b) == cursorMax { // none would mean now, and skip events
		return nil, fmt.Errorf("--cursor: %s holds no change identifier; remove the file to begin anew", path)
	}
	return saved, nil
}
