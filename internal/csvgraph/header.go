package csvimport

import (
	"fmt"
	"regexp"
	"strings"

	"graticule/graph"
	"graticule/graphstore"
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

var roles = map[string]role{"ID": id, "LABEL": labels, "START_ID": startID, "END_ID": endID, "TYPE": relType, "IGNORE": ignored}

// column is one column of a group of files.
type column struct {
	role  role
	group string // of ids
	named bool
	key   graph.KeyID
	parse parser
	text  string // as it stands in the header
}

// field is `name:type[](group){options}`; all parts may be missing.
var field = regexp.MustCompile(`^([^:]*)(?::([A-Za-z_]+)(\[\])?(?:\(([^)]*)\))?)?(?:\{(.*)\})?$`)

// readHeader reads what the columns are; integers says that ids are numbers.
func readHeader(record [][]byte, b *graphstore.Builder, o *options) ([]column, error) {
	out := make([]column, len(record))
	for i, text := range record {
		c := column{text: strings.TrimSpace(string(text))}
		m := field.FindStringSubmatch(c.text)
		if m == nil {
			return nil, fmt.Errorf("the header's field %q is not of the form name:type", c.text)
		}
		name, kind, array, settings := m[1], m[2], m[3] != "", m[5]
		c.group = m[4]
		c.role = roles[strings.ToUpper(kind)]
		if text == nil { // as in neo4j-admin, a column without a header is not imported
			c.role = ignored
		}
		switch c.role {
		case id:
			kind = "string"
			if o.idType == "integer" {
				kind = "long"
			}
		case startID, endID, labels, relType, ignored:
			out[i] = c
			continue
		}
		zone := ""
		for _, s := range strings.Split(settings, ",") {
			k, v, _ := strings.Cut(s, ":")
			switch k, v = strings.TrimSpace(k), strings.TrimSpace(v); k {
			case "":
			case "id-type":
				kind = v
			case "timezone":
				zone = v
			case "label": // for incremental imports
			default:
				if strings.EqualFold(kind, "point") {
					continue // what its points have in common, such as {crs:WGS-84}
				}
				return nil, fmt.Errorf("the header's field %q has an unknown option %q; there are id-type, timezone, and those of points", c.text, k)
			}
		}
		var err error
		if c.parse, err = parserOf(kind, zone, settings); err != nil {
			return nil, fmt.Errorf("the header's field %q: %w", c.text, err)
		}
		if array {
			c.parse = listOf(c.parse, o.arrayDelimiter)
		}
		if c.named = name != ""; c.named {
			c.key = b.Key(name)
		}
		out[i] = c
	}
	return out, nil
}
