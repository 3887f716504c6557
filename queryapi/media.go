package queryapi

import (
	"errors"
	"fmt"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// The versions of typed JSON. 1.0 is the type without a version; 1.1 adds vectors.
const (
	typed10 = typed + ".v1.0"
	typed11 = typed + ".v1.1"
)

var mediaTypes = []string{plain, typed, typed10, typed11}

// negotiate returns the media type of an answer: of those that Accept names, the one with the most weight, or the first.
func negotiate(r *http.Request) string {
	best, most := plain, 0.0
	for part := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		kind, params, err := mime.ParseMediaType(strings.TrimSpace(part))
		if err != nil || !slices.Contains(mediaTypes, kind) {
			continue
		}
		weight, err := strconv.ParseFloat(params["q"], 64)
		if err != nil {
			weight = 1
		}
		if weight > most {
			best, most = kind, weight
		}
	}
	return best
}

// vectorDimensionMax is Cypher's limit.
const vectorDimensionMax = 4096

var coordinateTypes = map[string]graph.Coordinate{
	"INT8": graph.Int8, "INT16": graph.Int16, "INT32": graph.Int32, "INT64": graph.Int64,
	"FLOAT32": graph.Float32, "FLOAT64": graph.Float64,
}

// appendVector writes the _value of a typed vector.
func appendVector(dst []byte, v graph.Value) []byte {
	kind := v.Coordinate()
	dst = quoted(append(dst, `{"coordinatesType":`...), strings.Replace(kind.String(), "INTEGER", "INT", 1))
	dst = array(append(dst, `,"coordinates":`...), v.Coordinates(), func(dst []byte, x graph.Value) []byte {
		return quoted(dst, fn.ToText(x))
	})
	return append(dst, '}')
}

// decodeVector reads what appendVector writes.
func decodeVector(m map[string]any) (graph.Value, error) {
	name, _ := m["coordinatesType"].(string)
	texts, _ := m["coordinates"].([]any)
	kind, known := coordinateTypes[name]
	if !known || len(m) != 2 {
		return graph.Null, errors.New(`a Vector is an object of "coordinates" and "coordinatesType", ` +
			`which is INT8, INT16, INT32, INT64, FLOAT32 or FLOAT64`)
	}
	if len(texts) < 1 || len(texts) > vectorDimensionMax {
		return graph.Null, fmt.Errorf("a Vector has 1 to %d coordinates", vectorDimensionMax)
	}
	coordinates := make([]graph.Value, len(texts))
	for i, x := range texts {
		var ok bool
		if coordinates[i], ok = decodeCoordinate(fmt.Sprint(x), kind); !ok {
			return graph.Null, fmt.Errorf("coordinate %d of a Vector is no finite %s", i, name)
		}
	}
	return graph.VectorOf(coordinates, kind), nil
}

func decodeCoordinate(text string, kind graph.Coordinate) (graph.Value, bool) {
	if kind > 0 {
		i, err := strconv.ParseInt(text, 10, int(kind))
		return graph.Int(i), err == nil
	}
	f, err := strconv.ParseFloat(text, int(-kind))
	return graph.Float(f), err == nil && !math.IsNaN(f) && !math.IsInf(f, 0)
}

// versioned is the media type of an answer without values. Clients that ask for a version check that they got it.
func (q *request) versioned() string {
	if q.media == typed {
		return plain
	}
	return q.media
}
