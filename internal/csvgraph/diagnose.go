package csvgraph

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"graticule/internal/csv"
)

// titleRowsMax is how far below a doubtful header the real one is looked for.
const titleRowsMax = 20

var (
	idField = regexp.MustCompile(`^\s*[^\s:]*:(START_|END_)?ID(\(.*\))?(\{.*\})?\s*$`)
	// joinedField has more after a role than a field can have.
	joinedField = regexp.MustCompile(`:(ID|START_ID|END_ID|LABEL|TYPE)(\([^)]*\))?[^\w({:]+[\w:]`)
	bracketed   = regexp.MustCompile(`\{.*?\}|\(.*?\)`)
)

// checkText explains an error of the CSV reader, and refuses a record that is well-formed only by accident.
func (g *Group) checkText(records *csv.Reader, fields [][]byte, err error) error {
	raw := records.Raw()
	if !utf8.Valid(raw) || g.columns == nil && bytes.IndexByte(raw, 0) >= 0 {
		return fmt.Errorf("the text is not UTF-8, but perhaps windows-1252 or UTF-16 (%s)", g.Names.Encoding)
	}
	if after, ok := errors.AsType[*csv.AfterQuoteError](err); ok {
		switch other, n := csv.OtherDelimiter(after.After[:1], g.Delimiter); {
		case after.Backslash:
			return fmt.Errorf(`%w; is \" meant as a quote? (%s)`, err, g.Names.Backslash)
		case n > 0:
			return fmt.Errorf("%w; %w", err, g.delimiterError(other))
		case strings.TrimSpace(after.After) == "":
			return fmt.Errorf("%w (%s)", err, g.Names.Trim)
		}
		return fmt.Errorf("%w; a quote within quotes must be doubled", err)
	}
	if err != nil || records.Line() == records.FirstLine() || g.Multiline == MultilineAlways {
		return err
	}
	if g.Multiline == MultilineNever || g.swallowsRecords(raw, fields) {
		return fmt.Errorf("a field in quotes runs on to line %d: remove the stray quote, or allow fields of several lines (%s)",
			records.Line(), g.Names.Multiline)
	}
	g.warnOnce("multiline", "a field spans several lines (%s confirms that)", g.Names.Multiline)
	return nil
}

// swallowsRecords tells whether each line of a record could be a record by itself: it has enough fields, and starts
// with a number if the first one does.
func (g *Group) swallowsRecords(raw []byte, fields [][]byte) bool {
	comma := []byte(string(g.Delimiter))
	number := func(b []byte) bool { return len(b) > 0 && len(bytes.Trim(b, `0123456789-"`)) == 0 }
	for line := range bytes.FieldsFuncSeq(raw, func(r rune) bool { return r == '\n' || r == '\r' }) {
		first, _, _ := bytes.Cut(line, comma)
		if bytes.Count(line, comma)+1 < len(g.columns) || number(fields[0]) && !number(first) {
			return false
		}
	}
	return len(g.columns) != 1
}

func (g *Group) delimiterError(other rune) error {
	return fmt.Errorf("the fields seem to be separated by %q, not %q (%s)", other, g.Delimiter, g.Names.Delimiter)
}

// wrongDelimiter refuses a header whose fields were not split.
func (g *Group) wrongDelimiter(header [][]byte) error {
	for _, field := range header {
		text := bracketed.ReplaceAllString(string(field), "")
		joined := joinedField.MatchString(text)
		if other, n := csv.OtherDelimiter(text, g.Delimiter); n > 0 && (joined || len(header) == 1) {
			return g.delimiterError(other)
		}
		if joined {
			return fmt.Errorf("the header's field %.80q looks like several fields (%s)", field, g.Names.Delimiter)
		}
	}
	return nil
}

// checkShape compares a row with the header.
func (g *Group) checkShape(records *csv.Reader, fields [][]byte) error {
	switch want := len(g.columns); {
	case g.rows <= titleRowsMax && !g.identified() && slices.ContainsFunc(fields, idField.Match):
		return g.titleError(records)
	case len(fields) > want && !g.IgnoreExtra && slices.ContainsFunc(fields[want:], filled):
		return g.orTitle(records, fmt.Errorf("%d fields under a header of %d, which is %s (%s)",
			len(fields), want, g.header, g.Names.IgnoreExtra))
	case len(fields) < want:
		if other, n := csv.OtherDelimiter(string(fields[0]), g.Delimiter); len(fields) == 1 && n >= want-1 {
			return g.delimiterError(other)
		}
		g.warnOnce("short", "%d fields under a header of %d: the others count as empty", len(fields), want)
	}
	return nil
}

// orTitle gives err, unless the next rows show that a title was taken for the header.
func (g *Group) orTitle(records *csv.Reader, err error) error {
	for i := g.rows; i < titleRowsMax && !g.identified(); i++ {
		fields, end := records.Next()
		if end != nil {
			break
		}
		if slices.ContainsFunc(fields, idField.Match) {
			return g.titleError(records)
		}
	}
	return err
}

func (g *Group) titleError(records *csv.Reader) error {
	missing := ":ID"
	if g.Relationships {
		missing = ":START_ID"
	}
	return fmt.Errorf("the header (%s) has no %s, but line %d has: remove the title rows above it",
		g.header, missing, records.FirstLine())
}

func (g *Group) repeatsHeader(fields [][]byte) bool {
	if len(fields) != len(g.columns) {
		return false
	}
	for i, f := range fields {
		if string(bytes.TrimSpace(bytes.TrimPrefix(f, []byte("\ufeff")))) != g.columns[i].text {
			return false
		}
	}
	return true
}
