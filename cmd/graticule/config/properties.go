package config

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"graticule/internal/bom"
)

// fileMax is the size limit of a configuration file, a secret file and a command's output.
const fileMax = 4 << 20

func readText(r io.Reader) (string, error) {
	b, err := io.ReadAll(io.LimitReader(bom.NewReader(r), fileMax+1))
	if len(b) > fileMax {
		return "", fmt.Errorf("the text is larger than %d MiB", fileMax>>20)
	}
	return string(b), err
}

// propertyLine is a name, then "=", ":" or white space, then the value.
var propertyLine = regexp.MustCompile(`^((?:\\.|[^\\=:\s\pZ])+)(?:[\s\pZ]*[=:]|[\s\pZ])(.*)$`)

// readProperties reads the format of java.util.Properties. The assignments keep their order and line numbers.
func readProperties(r io.Reader, file string) ([]assignment, error) {
	text, err := readText(r)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	if strings.ContainsRune(text, 0) {
		return nil, fmt.Errorf("%s is binary, or UTF-16 without a byte order mark: save it as UTF-8", file)
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	var out []assignment
	for i := 0; i < len(lines); i++ {
		origin := fmt.Sprintf("%s line %d", file, i+1)
		line := strings.TrimSpace(strings.TrimPrefix(lines[i], "\ufeff")) // concatenated files have several marks
		if line == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		var joined strings.Builder
		for (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 {
			joined.WriteString(line[:len(line)-1])
			if line = ""; i+1 < len(lines) {
				i++
				line = strings.TrimSpace(lines[i])
			}
		}
		m := propertyLine.FindStringSubmatch(joined.String() + line)
		if m == nil {
			return nil, fmt.Errorf("%s: want name=value", origin)
		}
		a := assignment{name: unescape(m[1]), value: strings.TrimSpace(m[2]), origin: origin}
		if !secret(a.name) { // the cluster's certificates derive from the exact bytes of its secret
			a.value = unescape(a.value)
		}
		out = append(out, a)
	}
	return out, nil
}

// unescape decodes Latin-1 and resolves escapes. Text with a backslash before any other letter or digit was not
// written with escapes in mind (C:\data\new) and stays as it is, where Java would drop its backslashes.
func unescape(s string) string {
	if !utf8.ValidString(s) {
		s, _ = charmap.ISO8859_1.NewDecoder().String(s) // every byte is valid Latin-1
	}
	var units []uint16
	for in := []rune(s); len(in) > 0; in = in[1:] {
		c := in[0]
		if c == '\\' && len(in) > 1 {
			in = in[1:]
			c = in[0]
			switch control := strings.IndexRune("tnrf", c); {
			case control >= 0:
				c = rune("\t\n\r\f"[control])
			case c == 'u' && len(in) > 4:
				unit, err := strconv.ParseUint(string(in[1:5]), 16, 16)
				if err != nil {
					return s
				}
				units, in = append(units, uint16(unit)), in[4:]
				continue
			case unicode.IsLetter(c), unicode.IsDigit(c):
				return s
			}
		}
		units = utf16.AppendRune(units, c)
	}
	return string(utf16.Decode(units))
}
