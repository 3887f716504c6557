package apoc

import (
	"strconv"

	"graticule/graph"
)

// exportWriter writes values as JSON as exports do, entities above all: in a form of
// their own in fields of CSV, in another one where all is JSON.
type exportWriter struct {
	jsonWriter
	json bool

	nodeProperties, relProperties bool // are written, in JSON
}

// record writes a row by its columns, or an entity.
func (w *exportWriter) record(v graph.Value) error {
	if v.Kind() == graph.KindMap {
		return w.fields(v.AsMap())
	}
	return w.value(v)
}

func (w *exportWriter) value(v graph.Value) error {
	switch v.Kind() {
	case graph.KindNode, graph.KindRel:
		if w.json {
			return w.entity(v)
		}
		return w.entityInField(v)
	case graph.KindPath:
		if !w.json {
			return w.all(elements(v.AsPath()))
		}
		p := v.AsPath()
		w.out = append(strconv.AppendInt(append(w.out, `{"length":`...), int64(len(p.Rels)), 10), `,"rels":`...)
		if err := w.all(p.Rels); err != nil {
			return err
		}
		w.out = append(w.out, `,"nodes":`...)
		err := w.all(p.Nodes)
		w.out = append(w.out, '}')
		return err
	case graph.KindList:
		return w.all(v.AsList())
	case graph.KindMap:
		return w.fields(hashedMap(v.AsMap()))
	}
	return w.jsonWriter.value(v)
}

func (w *exportWriter) all(list []graph.Value) error {
	w.out = append(w.out, '[')
	for i, v := range list {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if err := w.value(v); err != nil {
			return err
		}
	}
	w.out = append(w.out, ']')
	return nil
}

func (w *exportWriter) fields(m *graph.Map) error {
	w.out = append(w.out, '{')
	for i := range m.Len() {
		k, v := m.At(i)
		if i > 0 {
			w.out = append(w.out, ',')
		}
		w.text(k)
		w.out = append(w.out, ':')
		if err := w.value(v); err != nil {
			return err
		}
	}
	w.out = append(w.out, '}')
	return nil
}

// entityInField writes a node or relationship with all parts, even empty ones.
func (w *exportWriter) entityInField(v graph.Value) error {
	p, err := w.c.Properties(v)
	if err != nil {
		return err
	}
	w.out = append(append(w.out, `{"id":`...), idText(v)...)
	if v.Kind() == graph.KindNode {
		w.out = append(w.out, `,"labels":`...)
		err = w.all(graph.Strings(nodeLabels(w.c, v)).AsList())
	} else {
		start, end := relEnds(w.c, v)
		w.out = append(w.out, `,"type":`...)
		w.text(relType(w.c, v))
		w.out = append(append(w.out, `,"start":`...), idText(start)...)
		w.out = append(append(w.out, `,"end":`...), idText(end)...)
	}
	if err != nil {
		return err
	}
	w.out = append(w.out, `,"properties":`...)
	err = w.fields(hashedMap(p))
	w.out = append(w.out, '}')
	return err
}

// entity writes a node or relationship without its empty parts, the nodes of a
// relationship within it.
func (w *exportWriter) entity(v graph.Value) error {
	if v.Kind() == graph.KindNode {
		w.out = append(w.out, `{"type":"node",`...)
		return w.node(v)
	}
	w.out = append(append(append(w.out, `{"type":"relationship","id":"`...), idText(v)...), `","label":`...)
	w.text(relType(w.c, v))
	if err := w.properties(v); err != nil {
		return err
	}
	start, end := relEnds(w.c, v)
	w.out = append(w.out, `,"start":{`...)
	if err := w.node(start); err != nil {
		return err
	}
	w.out = append(w.out, `,"end":{`...)
	err := w.node(end)
	w.out = append(w.out, '}')
	return err
}

// node writes what is told of a node, from its id on.
func (w *exportWriter) node(v graph.Value) error {
	w.out = append(append(append(w.out, `"id":"`...), idText(v)...), '"')
	if labels := graph.Strings(nodeLabels(w.c, v)); len(labels.AsListOrNil()) > 0 {
		w.out = append(w.out, `,"labels":`...)
		if err := w.all(labels.AsList()); err != nil {
			return err
		}
	}
	err := w.properties(v)
	w.out = append(w.out, '}')
	return err
}

func (w *exportWriter) properties(v graph.Value) error {
	p, err := w.c.Properties(v)
	if err != nil || p.Len() == 0 || v.Kind() == graph.KindNode && !w.nodeProperties || v.Kind() == graph.KindRel && !w.relProperties {
		return err
	}
	w.out = append(w.out, `,"properties":`...)
	return w.fields(hashedMap(p))
}
