package csvgraph

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"golang.org/x/text/encoding"

	"graticule/graph"
	"graticule/internal/bom"
	"graticule/internal/csv"
)

// Multiline says whether a field in quotes may span lines.
type Multiline uint8

// The choices of Multiline.
const (
	MultilineUnlessRecords Multiline = iota // unless its lines look like records that a stray quote swallowed
	MultilineAlways
	MultilineNever
)

// Options say how files are written.
type Options struct {
	Delimiter      rune
	ArrayDelimiter string
	Quote          byte
	Encoding       encoding.Encoding // nil: UTF-8; a byte order mark overrides it
	Multiline      Multiline
	Backslash      bool // \" is a quote
	Trim           bool

	IntegerIDs    bool
	IDProperty    string // stores the ids of a column without a name; "": nothing does
	NarrowNumbers bool   // byte, short, int and float keep their width outside lists too
	Zone          string // of temporal values without one; "": UTC

	APOC             bool // cells are read by the rules of apoc.import.csv (apoc.go)
	IgnoreEmptyLists bool // with APOC: an empty cell is no list of one empty text

	IgnoreExtra bool  // fields beyond the header
	IgnoreEmpty bool  // "" is no property
	SkipHeaders bool  // the header may be repeated
	SkipRows    int64 // after the header

	Key   func(name string) graph.KeyID
	Warn  func(text string) // may be nil
	Names OptionNames
}

// OptionNames are what errors call the options, or the remedy where the caller has no such option.
type OptionNames struct {
	Delimiter, ArrayDelimiter, Encoding, Multiline, Backslash, Trim, IgnoreExtra, SkipHeaders string
}

// Ref is the id of a node in the files. An id of several columns is their concatenation.
type Ref struct {
	Given   bool
	Text    []byte
	Space   string
	Column  string // as in the header
	Integer bool   // the header declares it a number
}

// Record is a node or a relationship. It is valid until the next one is read.
type Record struct {
	Line           int64
	ID, Start, End Ref
	Labels         []string
	Type           string
	Properties     []graph.Property
}

func (r *Record) ref(of role) *Ref {
	switch of {
	case id:
		return &r.ID
	case startID:
		return &r.Start
	case endID:
		return &r.End
	}
	return nil
}

// Spaces remembers the ID spaces of the nodes read so far, and whether their ids are integers.
type Spaces map[string]bool

// Define gives the key of a node's own id.
func (s Spaces) Define(ref *Ref) string {
	if _, known := s[ref.Space]; !known {
		s[ref.Space] = ref.Integer
	}
	return s.Key(ref)
}

// Key gives a text that is equal for ids of the same node: among integers, 02 is 2.
func (s Spaces) Key(ref *Ref) string {
	text := ref.Text
	if s[ref.Space] {
		if n, err := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64); err == nil {
			text = strconv.AppendInt(make([]byte, 0, 20), n, 10)
		}
	}
	return ref.Space + ")" + string(text) // no space has a ")"
}

// Group reads files that share the header of the first.
type Group struct {
	*Options
	Relationships bool

	columns []column
	count   [ignored + 1]int // of columns, by role
	header  string           // where it stands
	rows    int64
	file    string
	record  Record
	warned  map[string]bool
}

// HasHeader tells whether any of the files so far had a record.
func (g *Group) HasHeader() bool { return g.columns != nil }

// Read gives the records of the group's next file to add. Errors name the file and the line.
func (g *Group) Read(file string, in io.Reader, add func(*Record) error) error {
	text, err := csv.Decompressed(in)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if g.Encoding != nil {
		text = bom.NewReaderOf(text, g.Encoding)
	}
	records := csv.NewReader(text, g.Delimiter)
	records.Quote, records.Backslash, records.Trim, records.Strict = g.Quote, g.Backslash, g.Trim, true
	for g.file = file; ; {
		fields, err := records.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		g.record.Line = records.FirstLine()
		if err = g.checkText(records, fields, err); err == nil {
			err = g.row(records, fields, add)
		}
		if err != nil {
			return fmt.Errorf("%s: line %d: %w", file, g.record.Line, err)
		}
	}
}

func (g *Group) row(records *csv.Reader, fields [][]byte, add func(*Record) error) error {
	empty := !slices.ContainsFunc(fields, filled)
	switch {
	case empty && (g.columns == nil || g.identified() || len(fields) == 1 && len(g.columns) > 1):
		g.warnOnce("empty", "rows without any value are skipped")
		return nil
	case g.columns == nil:
		g.header = fmt.Sprintf("line %d of %s", g.record.Line, g.file)
		if err := g.readHeader(fields); err != nil {
			return g.orTitle(records, err)
		}
		return nil
	case g.repeatsHeader(fields):
		if g.SkipHeaders {
			return nil
		}
		if g.identified() {
			return fmt.Errorf("the header is repeated (%s)", g.Names.SkipHeaders)
		}
		g.warnOnce("header", "a row that equals the header is imported as data (%s)", g.Names.SkipHeaders)
	}
	if g.rows++; g.rows <= g.SkipRows {
		return nil
	}
	if err := g.checkShape(records, fields); err != nil {
		return err
	}
	if err := g.fill(fields[:min(len(fields), len(g.columns))]); err != nil {
		return err
	}
	return add(&g.record)
}

func filled(field []byte) bool { return len(bytes.TrimSpace(field)) > 0 }

// identified tells whether the header has a column of ids.
func (g *Group) identified() bool { return g.count[id]+g.count[startID] > 0 }

func (g *Group) fill(fields [][]byte) error {
	r := &g.record
	r.Labels, r.Type, r.Properties = r.Labels[:0], "", r.Properties[:0]
	for _, ref := range []*Ref{&r.ID, &r.Start, &r.End} {
		ref.Given, ref.Text = false, ref.Text[:0]
	}
	for i, text := range fields {
		c := &g.columns[i]
		if g.absent(c, text) {
			continue
		}
		if (c.role == labels || c.role == relType) && bytes.IndexByte(text, 0) >= 0 {
			return fmt.Errorf("field %s: a name cannot hold a null byte", c.text)
		}
		switch c.role {
		case id, startID, endID:
			ref := r.ref(c.role)
			ref.Given, ref.Text = ref.Given || len(text) > 0, append(ref.Text, text...)
		case labels:
			r.Labels = append(r.Labels, slices.DeleteFunc(g.split(string(text)), func(s string) bool { return s == "" })...)
		case relType:
			r.Type = string(text)
		case property:
			if c.name == "" {
				g.warnOnce("unnamed", "column %d has no name in the header and is not imported", i+1)
			}
		}
		if c.name != "" {
			v, err := c.parse(string(text))
			if err != nil {
				return fmt.Errorf("field %s: %.80q: %w", c.text, text, err)
			}
			r.Properties = append(r.Properties, graph.Property{Key: c.key, Value: v})
		}
	}
	if g.count[id] > 0 && !r.ID.Given {
		g.warnOnce("id", "a node has no id, so no relationship can refer to it")
	}
	return nil
}

// warnOnce reports the first case of a topic in the group.
func (g *Group) warnOnce(topic, format string, args ...any) {
	if g.Warn == nil || g.warned[topic] {
		return
	}
	if g.warned == nil {
		g.warned = map[string]bool{}
	}
	g.warned[topic] = true
	g.Warn(fmt.Sprintf("%s: line %d: ", g.file, g.record.Line) + fmt.Sprintf(format, args...))
}
