package apoc

import (
	"encoding/base64"
	"fmt"
	"math"
	"strconv"

	"graticule/cypher/fn"
	"graticule/graph"
)

// jsonWriter writes values as JSON.
type jsonWriter struct {
	c    *fn.Context
	out  []byte
	path bool // it is within a path, whose parts have their fields in another order
}

func (w *jsonWriter) value(v graph.Value) error {
	w.c.Work(4)
	if len(w.out)&0xFFFF > 0xFF00 {
		if err := fits(w.c, int64(2*len(w.out))); err != nil {
			return err
		}
	}
	switch v.Kind() {
	case graph.KindNull:
		w.out = append(w.out, "null"...)
	case graph.KindBool:
		w.out = strconv.AppendBool(w.out, v.IsTrue())
	case graph.KindInt:
		w.out = strconv.AppendInt(w.out, v.AsInt(), 10)
	case graph.KindFloat:
		if f := v.AsFloat(); math.IsNaN(f) || math.IsInf(f, 0) {
			w.text(fn.FloatText(f))
		} else {
			w.out = append(w.out, fn.FloatText(f)...)
		}
	case graph.KindString:
		w.text(v.AsString())
	case graph.KindBytes:
		w.text(base64.StdEncoding.EncodeToString(v.AsBytes()))
	case graph.KindList:
		return w.list(v.AsList())
	case graph.KindMap:
		return w.object(hashedMap(v.AsMap()))
	case graph.KindNode, graph.KindRel:
		m, err := w.entity(v)
		if err != nil {
			return err
		}
		if w.path {
			m = hashedMap(m)
		}
		return w.object(m)
	case graph.KindPath:
		w.path = true
		err := w.list(elements(v.AsPath()))
		w.path = false
		return err
	case graph.KindPoint:
		return w.object(pointMap(v.AsPoint()))
	default:
		w.text(javaText(v))
	}
	return nil
}

func (w *jsonWriter) list(l []graph.Value) error {
	w.out = append(w.out, '[')
	for i, x := range l {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if err := w.value(x); err != nil {
			return err
		}
	}
	w.out = append(w.out, ']')
	return nil
}

func (w *jsonWriter) object(m *graph.Map) error {
	w.out = append(w.out, '{')
	for i := range m.Len() {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		k, x := m.At(i)
		w.text(k)
		w.out = append(w.out, ':')
		if err := w.value(x); err != nil {
			return err
		}
	}
	w.out = append(w.out, '}')
	return nil
}

func (w *jsonWriter) text(s string) {
	w.out = append(w.out, '"')
	begin := 0
	for i := range len(s) {
		c := s[i]
		if c >= ' ' && c != '"' && c != '\\' {
			continue
		}
		w.out = append(w.out, s[begin:i]...)
		begin = i + 1
		switch c {
		case '"', '\\':
			w.out = append(w.out, '\\', c)
		case '\b', '\f', '\n', '\r', '\t':
			w.out = append(w.out, '\\', "btn\vfr"[c-'\b'])
		default:
			w.out = fmt.Appendf(w.out, "\\u%04X", c)
		}
	}
	w.c.Work(len(s) / 8)
	w.out = append(append(w.out, s[begin:]...), '"')
}

// entity gives what is written of a node or relationship: what it has not is left out.
func (w *jsonWriter) entity(v graph.Value) (*graph.Map, error) {
	properties, err := w.c.Properties(v)
	if err != nil {
		return nil, err
	}
	var m *graph.Map
	if v.Kind() == graph.KindNode {
		m = params("id", graph.String(idText(v)), "type", graph.String("node"))
		if labels := graph.Strings(nodeLabels(w.c, v)); len(labels.AsListOrNil()) > 0 {
			m.Put("labels", labels)
		}
	} else {
		start, end := relEnds(w.c, v)
		m = params("id", graph.String(idText(v)), "type", graph.String("relationship"), "label", graph.String(relType(w.c, v)), "start", start, "end", end)
	}
	if properties.Len() > 0 {
		m.Put("properties", graph.MapOf(properties))
	}
	return m, nil
}

// pointMap gives the coordinates of a point by their names.
func pointMap(p graph.Point) *graph.Map {
	crs, x, y, z := "cartesian", "x", "y", "z"
	if p.IsGeographic() {
		crs, x, y, z = "wgs-84", "longitude", "latitude", "height"
	}
	third := graph.Null
	if p.Is3D() {
		crs, third = crs+"-3d", graph.Float(p.Z)
	}
	m := params("crs", graph.String(crs))
	if p.IsGeographic() {
		m.Put(y, graph.Float(p.Y))
	}
	m.Put(x, graph.Float(p.X))
	m.Put(y, graph.Float(p.Y))
	m.Put(z, third)
	return m
}
