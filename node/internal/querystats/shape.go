package querystats

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/cespare/xxhash/v2"

	"graticule/cypher/parser"
)

const (
	textMax    = 2 << 10
	summaryMax = 100
)

// Shape is a statement without its literals.
type Shape struct {
	Text string // at most textMax bytes and an ellipsis
	hash uint64

	once                 sync.Once
	summary, fingerprint string
}

var (
	literalList = regexp.MustCompile(`\[ ?-?\?(?: ?, ?-?\?)* ?\]`)
	word        = regexp.MustCompile("[:$]?(?:`[^`]*`|[\\pL_][\\pL\\pN_.]*)|[{}(\\[]")
	clauses     = []string{"MATCH", "CREATE", "INSERT", "MERGE", "SET", "REMOVE", "DELETE", "CALL", "LOAD", "UNWIND"}
)

func shapeOf(statement string) *Shape {
	text := parser.Masked(statement)
	if strings.Contains(text, "?]") || strings.Contains(text, "? ]") {
		text = literalList.ReplaceAllLiteralString(text, "[?]") // lists of any length are alike
	}
	return &Shape{Text: shorten(text, textMax), hash: xxhash.Sum64String(text)}
}

func shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}

// Fingerprint identifies the shape, alike on all servers.
func (s *Shape) Fingerprint() string {
	s.once.Do(s.describe)
	return s.fingerprint
}

// Summary names the statement by its clauses, labels, types and procedures, such as "MATCH Person CREATE KNOWS".
func (s *Shape) Summary() string {
	s.once.Do(s.describe)
	return s.summary
}

func (s *Shape) describe() {
	var parts []string
	previous, inMap := "", false
	for _, w := range word.FindAllString(s.Text, -1) {
		upper := strings.ToUpper(w)
		switch {
		case strings.Contains("{}([", w):
			inMap = w == "{"
		case previous == "" || slices.Contains(clauses, upper):
			parts = append(parts, upper)
		case previous == "CALL" || previous == "SHOW":
			parts = append(parts, w)
		case w[0] == ':' && !inMap:
			parts = append(parts, w[1:])
		}
		previous = upper
	}
	s.summary = shorten(strings.Join(slices.Compact(parts), " "), summaryMax)
	s.fingerprint = fmt.Sprintf("%016x", s.hash)
}
