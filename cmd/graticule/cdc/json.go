package cdc

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j/dbtype"

	"graticule/graph"
	"graticule/graph/temporal"
)

// appendJSON writes a value of the driver. Temporal values are the strings of toString(), and keys are sorted.
func appendJSON(dst []byte, v any) []byte {
	switch v := v.(type) {
	case nil:
		return append(dst, "null"...)
	case int64:
		return strconv.AppendInt(dst, v, 10)
	case float64:
		return appendFloat(dst, v)
	case string:
		return appendString(dst, v)
	case bool:
		return strconv.AppendBool(dst, v)
	case []any:
		dst = append(dst, '[')
		for i, item := range v {
			dst = appendJSON(appendComma(dst, i), item)
		}
		return append(dst, ']')
	case map[string]any:
		keys := make([]string, 0, 16)
		for key := range v {
			keys = append(keys, key)
		}
		slices.Sort(keys)
		dst = append(dst, '{')
		for i, key := range keys {
			dst = appendJSON(append(appendString(appendComma(dst, i), key), ':'), v[key])
		}
		return append(dst, '}')
	case dbtype.Point2D:
		return appendJSON(dst, map[string]any{"srid": int64(v.SpatialRefId), "x": v.X, "y": v.Y})
	case dbtype.Point3D:
		return appendJSON(dst, map[string]any{"srid": int64(v.SpatialRefId), "x": v.X, "y": v.Y, "z": v.Z})
	}
	if t := temporalOf(v); !t.IsNull() {
		return appendString(dst, temporal.Format(t))
	}
	b, err := json.Marshal(v) // byte arrays
	if err != nil {
		return appendString(dst, fmt.Sprint(v))
	}
	return append(dst, b...)
}

func appendString(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			escaped, _ := json.Marshal(s) // which takes any string
			return append(dst, escaped...)
		}
	}
	return append(append(append(dst, '"'), s...), '"')
}

func appendComma(dst []byte, i int) []byte {
	if i > 0 {
		return append(dst, ',')
	}
	return dst
}

// appendFloat keeps floats apart from integers. Those that JSON lacks become strings.
func appendFloat(dst []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(dst, `"NaN"`...)
	case math.IsInf(f, 1):
		return append(dst, `"Infinity"`...)
	case math.IsInf(f, -1):
		return append(dst, `"-Infinity"`...)
	}
	text := strconv.FormatFloat(f, 'g', -1, 64)
	if !strings.ContainsAny(text, ".e") {
		text += ".0"
	}
	return append(dst, text...)
}

// temporalOf returns null for a value that is not temporal.
func temporalOf(v any) graph.Value {
	clock := func(t time.Time) int64 {
		return int64((t.Hour()*60+t.Minute())*60+t.Second())*1e9 + int64(t.Nanosecond())
	}
	offset := func(t time.Time) int32 {
		_, seconds := t.Zone()
		return int32(seconds)
	}
	switch v := v.(type) {
	case dbtype.Date:
		return graph.DateOf(v.Time().Unix() / 86400)
	case dbtype.LocalTime:
		return graph.LocalTimeOf(clock(v.Time()))
	case dbtype.Time:
		return graph.TimeOf(clock(v.Time()), offset(v.Time()))
	case dbtype.LocalDateTime:
		return graph.LocalDateTimeOf(v.Time().Unix()+int64(offset(v.Time())), int32(v.Time().Nanosecond()))
	case time.Time:
		zone := &graph.Zone{Offset: offset(v)}
		if name := v.Location().String(); name != "Offset" { // the driver's name for a zone without one
			zone.Name, zone.Loc = name, v.Location()
		}
		return graph.DateTimeOf(v.Unix(), int32(v.Nanosecond()), zone)
	case dbtype.Duration:
		return graph.DurationOf(graph.Duration{Months: v.Months, Days: v.Days, Seconds: v.Seconds, Nanos: int32(v.Nanos)})
	}
	return graph.Null
}

// parseSelectors reads a JSON list of selectors, or a single one. The server checks their fields.
func parseSelectors(text string) ([]any, error) {
	if text == "" {
		return []any{}, nil
	}
	in := json.NewDecoder(strings.NewReader(text))
	in.UseNumber()
	var v any
	if err := in.Decode(&v); err != nil {
		return nil, err
	}
	if _, err := in.Token(); err != io.EOF {
		return nil, errors.New("want one JSON list of objects")
	}
	if list, ok := withNumbers(v).([]any); ok {
		return list, nil
	}
	return []any{v}, nil
}

// withNumbers replaces each json.Number in v by an integer or a float.
func withNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		if i, err := v.Int64(); err == nil {
			return i
		}
		f, _ := v.Float64() // infinite if it is out of range
		return f
	case []any:
		for i := range v {
			v[i] = withNumbers(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = withNumbers(v[key])
		}
	}
	return v
}
