package csvgraph

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"graticule/graph"
)

// role is what a column is for.
type role uint8

const (
	property role = iota
	id            // of a node, by which relationships find it; a property too when it has a name
	labels
	startID
	endID
	relType
	ignored
)

var roles = map[string]role{
	"ID": id, "LABEL": labels, "START_ID": startID, "END_ID": endID, "TYPE": relType, "IGNORE": ignored,
}

// column is one column of a group of files.
type column struct {
	text  string // as it stands in the header
	role  role
	space string // of ids
	name  string // of its property; "" when it stores none
	key   graph.KeyID
	kind  string // the type, in lower case
	array bool
	parse parser
}

// typedField is `name:type[](space){options}`. The name may hold colons, and the options may precede the space.
var typedField = regexp.MustCompile(`^(.*?):\s*([A-Za-z_]+)(\[\])?(?:\{(.*)\})?(?:\(([^)]*)\))?(?:\{(.*)\})?$`)

func (g *Group) readHeader(record [][]byte) error {
	if err := g.wrongDelimiter(record); err != nil {
		return err
	}
	g.columns = make([]column, len(record))
	seen := map[string]int{}
	for i, text := range record {
		c := &g.columns[i]
		if err := g.readColumn(c, strings.TrimSpace(string(text))); err != nil {
			return fmt.Errorf("the header's field %.80q: %w", text, err)
		}
		if g.Relationships && (c.role == id || c.role == labels) {
			g.warnOnce("role", "the column %s means nothing for relationships and is not imported", c.text)
			c.role, c.name = ignored, ""
		}
		if !g.Relationships && (c.role == startID || c.role == endID || c.role == relType) {
			return fmt.Errorf("the header has %s, which is for relationships, but the file is given as nodes", c.text)
		}
		if ref := g.record.ref(c.role); ref != nil {
			if g.count[c.role] > 0 && ref.Space != c.space {
				return fmt.Errorf("the header's id columns are in different ID spaces, %q and %q", ref.Space, c.space)
			}
			ref.Space, ref.Column, ref.Integer = c.space, c.text, integers[c.kind] > 0 && g.count[c.role] == 0
		}
		g.count[c.role]++
		if c.name == "" {
			continue
		}
		if first, twice := seen[c.name]; twice {
			return fmt.Errorf("duplicate header: columns %d and %d are both the property %q; rename one or mark it :IGNORE",
				first+1, i+1, c.name)
		}
		seen[c.name], c.key = i, g.Key(c.name)
	}
	if g.count[relType] > 1 {
		return errors.New("duplicate header: there are several :TYPE columns")
	}
	if g.Relationships && (g.count[startID] == 0 || g.count[endID] == 0) {
		return errors.New("the header has no :START_ID or no :END_ID")
	}
	return nil
}

func (g *Group) readColumn(c *column, text string) (err error) {
	c.text, c.name = text, text
	settings := ""
	if m := typedField.FindStringSubmatch(text); m != nil {
		c.name, c.kind, c.array, c.space, settings = m[1], strings.ToLower(m[2]), m[3] != "", m[5], m[4]+m[6]
	} else if strings.Contains(text, ":") {
		return errors.New("it is not of the form name:type")
	}
	switch c.role = roles[strings.ToUpper(c.kind)]; c.role {
	case id:
		if c.kind = "string"; g.IntegerIDs {
			c.kind = "long"
		}
		if c.name == "" && g.count[id] == 0 {
			c.name = g.IDProperty
		}
	case property:
	default:
		c.name = ""
		return nil
	}
	options, err := parseMap(settings)
	if err != nil {
		return err
	}
	for _, k := range slices.Sorted(maps.Keys(options)) {
		if k != "id-type" && k != "timezone" && k != "label" && c.kind != "point" { // label is for incremental imports
			return fmt.Errorf("unknown option %q; there are id-type, timezone, and those of points", k)
		}
	}
	c.kind = strings.ToLower(cmp.Or(options["id-type"], c.kind, "string"))
	if c.parse, err = g.parserOf(c, options); err != nil {
		return err
	}
	if g.APOC {
		c.parse = apocParser(c, c.parse)
	}
	if c.array {
		c.parse = g.listOf(c.parse, c.kind == "byte")
	}
	return nil
}
