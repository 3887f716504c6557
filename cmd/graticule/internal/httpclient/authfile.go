package httpclient

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"graticule/internal/bom"
)

const authFileMax = 64 << 10

// readAuthFile reads the line user/password. Blank lines around it are ignored; blanks in the password are kept.
func readAuthFile(path string) (user, password string, _ error) {
	file, err := os.Open(path)
	if err != nil {
		return "", "", err
	}
	defer func() { _ = file.Close() }()
	text, err := io.ReadAll(io.LimitReader(bom.NewReader(file), authFileMax))
	if err != nil {
		return "", "", err
	}
	lines := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\r' || r == '\n' })
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" })
	if len(lines) != 1 || len(text) == authFileMax || !strings.Contains(lines[0], "/") {
		return "", "", errors.New("expected user/password, on one line")
	}
	user, password, _ = strings.Cut(lines[0], "/")
	return strings.TrimSpace(user), password, nil
}
