package csvgraph

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"graticule/graph"
	"graticule/graph/temporal"
)

// parser makes a value of a field's text.
type parser func(text string) (graph.Value, error)

var temporals = map[string]graph.Kind{
	"date": graph.KindDate, "localtime": graph.KindLocalTime, "time": graph.KindTime,
	"localdatetime": graph.KindLocalDateTime, "datetime": graph.KindDateTime, "duration": graph.KindDuration,
}

// integers have a range, by their number of bits.
var integers = map[string]int{"byte": 8, "short": 16, "int": 32, "integer": 32, "long": 64}

// Parse reads text as a value of a header's type, such as "date" or "point".
func Parse(kind, text string) (graph.Value, error) {
	g := Group{Options: &Options{}}
	parse, err := g.parserOf(&column{kind: strings.ToLower(kind)}, nil)
	if err != nil {
		return graph.Null, err
	}
	return parse(text)
}

// parserOf gives the parser of a column's values, or of their elements.
func (g *Group) parserOf(c *column, options map[string]string) (parser, error) {
	narrow := c.array && (!g.APOC || c.kind == "byte") || g.NarrowNumbers
	if bits, ok := integers[c.kind]; ok {
		if !narrow {
			bits = 64
		}
		return func(text string) (graph.Value, error) {
			n, err := strconv.ParseInt(strings.TrimSpace(text), 10, bits)
			return graph.Int(n), errors.Unwrap(err)
		}, nil
	}
	if k, ok := temporals[c.kind]; ok {
		loc, named, err := temporal.Zone(cmp.Or(options["timezone"], g.Zone, "Z"))
		return func(text string) (graph.Value, error) { return temporal.Parse(k, strings.TrimSpace(text), loc, named) }, err
	}
	switch c.kind {
	case "string", "char":
		return func(text string) (graph.Value, error) { return graph.String(text), nil }, nil
	case "float", "double":
		bits := 64
		if narrow && c.kind == "float" {
			bits = 32
		}
		return func(text string) (graph.Value, error) { return parseFloat(text, bits) }, nil
	case "boolean":
		return func(text string) (graph.Value, error) {
			text = strings.TrimSpace(text)
			yes := strings.EqualFold(text, "true")
			if !yes && !strings.EqualFold(text, "false") {
				g.warnOnce(c.text, "field %s: %.40q is imported as false, like every value but true", c.text, text)
			}
			return graph.Bool(yes), nil
		}, nil
	case "point":
		return func(text string) (graph.Value, error) { return parsePoint(text, options) }, nil
	}
	return nil, fmt.Errorf("there is no type %q (a name with a colon needs a type after it, as in dc:title:string)", c.kind)
}

func parseFloat(text string, bits int) (graph.Value, error) {
	text = strings.TrimSpace(text)
	f, err := strconv.ParseFloat(text, bits)
	if last := len(text) - 1; err != nil && last > 0 && strings.Contains("fFdD", text[last:]) { // Java's suffixes
		f, err = strconv.ParseFloat(text[:last], bits)
	}
	if math.IsInf(f, 0) { // beyond the range
		err = nil
	}
	return graph.Float(f), errors.Unwrap(err)
}

// listOf parses each part of a field.
func (g *Group) listOf(each parser, asBytes bool) parser {
	return func(text string) (graph.Value, error) {
		if strings.Count(text, g.ArrayDelimiter) >= elementsMax {
			return graph.Null, fmt.Errorf("a list has more than %d elements", elementsMax)
		}
		parts := g.split(text)
		for g.APOC && text != "" && len(parts) > 0 && parts[len(parts)-1] == "" {
			parts = parts[:len(parts)-1]
		}
		list := make([]graph.Value, len(parts))
		for i, part := range parts {
			var err error
			if list[i], err = each(part); err != nil {
				return graph.Null, fmt.Errorf("%w (elements are split by %s, %q)", err, g.Names.ArrayDelimiter, g.ArrayDelimiter)
			}
			if list[i].Kind() == graph.KindPoint && list[i].AsPoint().SRID != list[0].AsPoint().SRID {
				return graph.Null, errors.New("the points of a list have different coordinate systems")
			}
		}
		if !asBytes {
			return graph.List(list), nil
		}
		b := make([]byte, len(list))
		for i, v := range list {
			b[i] = byte(v.AsInt())
		}
		return graph.Bytes(b), nil
	}
}

// elementsMax is the length limit of a list.
const elementsMax = 1 << 24

func (g *Group) split(text string) []string {
	parts := strings.Split(text, g.ArrayDelimiter)
	for i := 0; g.Trim && i < len(parts); i++ {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}

// parseMap reads x: 1, "crs": 'cartesian', with its keys in lower case and without its nulls.
func parseMap(text string) (map[string]string, error) {
	const padding = " \t\"'"
	m := map[string]string{}
	for part := range strings.SplitSeq(text, ",") {
		k, v, ok := strings.Cut(part, ":")
		switch k, v = strings.ToLower(strings.Trim(k, padding)), strings.Trim(v, padding); {
		case k == "" && !ok, v == "null":
		case !ok:
			return nil, fmt.Errorf("%.40q is not of the form key:value", part)
		case m[k] != "":
			return nil, fmt.Errorf("the key %q is there twice", k)
		default:
			m[k] = v
		}
	}
	return m, nil
}

var systems = map[string]int{
	"cartesian": graph.SRIDCartesian, "cartesian-3d": graph.SRIDCartesian3D,
	"wgs-84": graph.SRIDWGS84, "wgs-84-3d": graph.SRIDWGS843D,
	"7203": graph.SRIDCartesian, "9157": graph.SRIDCartesian3D, "4326": graph.SRIDWGS84, "4979": graph.SRIDWGS843D,
}

// parsePoint reads {x: 1, y: 2.5}, also within point(…). It takes from common what the text does not say.
func parsePoint(text string, common map[string]string) (graph.Value, error) {
	m, err := parseMap(strings.TrimRight(text[strings.IndexByte(text, '{')+1:], "}) \t"))
	if err != nil {
		return graph.Null, err
	}
	get := func(a, b string) string { return cmp.Or(m[a], m[b], common[a], common[b]) }
	system, z := "cartesian", get("z", "height")
	geographic := get("longitude", "latitude") != ""
	if geographic {
		system = "wgs-84"
	}
	if z != "" {
		system += "-3d"
	}
	system = cmp.Or(get("crs", "srid"), system)
	p := graph.Point{SRID: systems[strings.ToLower(system)]}
	var errs [3]error
	p.X, errs[0] = strconv.ParseFloat(get("x", "longitude"), 64)
	p.Y, errs[1] = strconv.ParseFloat(get("y", "latitude"), 64)
	p.Z, errs[2] = strconv.ParseFloat(cmp.Or(z, "0"), 64)
	switch {
	case errors.Join(errs[:]...) != nil:
		return graph.Null, errors.New("a point needs numbers for x and y, or for longitude and latitude")
	case p.SRID == 0:
		return graph.Null, fmt.Errorf("there is no coordinate system %q", system)
	case p.Is3D() != (z != ""), geographic && !p.IsGeographic(), !p.IsFinite(), p.BeyondPoles():
		return graph.Null, fmt.Errorf("the coordinates do not fit the coordinate system %s", system)
	}
	return graph.PointOf(p.Around()), nil
}
