package apoc

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"graticule/graph"
)

// csv writes a header and a line for each row, node or relationship.
func (x *export) csv(s *selection) error {
	f, err := csvFormatOf(x.config)
	if err != nil {
		return err
	}
	if truth(x.config, "bulkImport", false) {
		return x.bulkCSV(s, f)
	}
	line := func(fields []string) { x.w.out = f.line(x.w.out, fields) }
	if s.rows != nil {
		err := s.rows(line, func(row []graph.Value) error {
			fields := make([]string, len(row))
			for i, v := range row {
				if fields[i], err = x.cell(v); err != nil {
					return err
				}
				switch v.Kind() {
				case graph.KindNode:
					x.nodes++
					x.all++
				case graph.KindRel:
					x.rels++
					x.all++
				default:
					x.properties++
				}
			}
			line(fields)
			x.all++
			return x.endBatch()
		})
		x.batches++
		return cmp.Or(err, x.result(true))
	}
	ofNodes, err := x.keys(s.nodes)
	if err != nil {
		return err
	}
	ofRels, err := x.keys(s.rels)
	if err != nil {
		return err
	}
	line(slices.Concat([]string{"_id", "_labels"}, ofNodes, []string{"_start", "_end", "_type"}, ofRels))
	err = s.nodes(func(n graph.Value) error {
		fields := []string{idText(n), ""}
		labels, _ := x.w.c.Entities.Labels(n.NodeID())
		for _, l := range labels.AsListOrNil() {
			fields[1] += ":" + l.AsString()
		}
		if fields, err = x.values(fields, n, ofNodes); err != nil {
			return err
		}
		x.w.out = f.fields(x.w.out, fields)
		x.w.out = append(append(x.w.out, strings.Repeat(f.delimiter, 3+len(ofRels))...), '\n')
		return cmp.Or(x.count(n), x.endBatch())
	})
	if err != nil {
		return err
	}
	err = s.rels(func(r graph.Value) error {
		start, end, _ := x.w.c.Entities.Ends(r.RelID())
		fields, err := x.values([]string{idText(graph.NodeRef(start)), idText(graph.NodeRef(end)), x.w.c.Entities.RelationshipType(r.RelID())}, r, ofRels)
		if err != nil {
			return err
		}
		x.w.out = append(x.w.out, strings.Repeat(f.delimiter, 2+len(ofNodes))...)
		line(fields)
		return cmp.Or(x.count(r), x.drain())
	})
	err = cmp.Or(err, x.endBatch())
	x.batches++
	return cmp.Or(err, x.result(true))
}

// endBatch hands on what there is when another batch is full.
func (x *export) endBatch() error {
	if x.batchSize > 0 && x.all/x.batchSize > x.batches {
		x.batches++
		return x.result(false)
	}
	return x.drain()
}

// keys gives the names of all properties of entities, in order.
func (x *export) keys(entities scan) ([]string, error) {
	all := map[string]bool{}
	err := x.described(entities, func(e *exported) error {
		for _, k := range e.properties.Keys() {
			all[k] = true
		}
		return nil
	})
	return slices.Sorted(maps.Keys(all)), err
}

// values appends a field for each property of an entity.
func (x *export) values(fields []string, entity graph.Value, keys []string) ([]string, error) {
	p, err := x.w.c.Properties(entity)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		v, _ := p.Get(k)
		text, err := x.cell(v)
		if err != nil {
			return nil, err
		}
		fields = append(fields, text)
	}
	return fields, nil
}

// cell gives a value as a field: what has parts is written as JSON.
func (x *export) cell(v graph.Value) (string, error) {
	switch v.Kind() {
	case graph.KindNull:
		return "", nil
	case graph.KindNode, graph.KindRel, graph.KindPath, graph.KindList, graph.KindMap, graph.KindPoint, graph.KindBytes:
		w := exportWriter{jsonWriter: jsonWriter{c: x.w.c}}
		err := w.value(v)
		return string(w.out), err
	}
	return javaText(v), nil
}

// csvFormat says how fields are parted and quoted.
type csvFormat struct {
	delimiter string
	quotes    string // always, ifNeeded or none
}

func csvFormatOf(config *graph.Map) (f csvFormat, err error) {
	f = csvFormat{",", "always"}
	if d := option(config, "delim"); d.Kind() == graph.KindString {
		if f.delimiter = d.AsString(); utf8.RuneCountInString(f.delimiter) != 1 {
			return f, failed("Illegal delimiter '%s'", f.delimiter)
		}
	}
	switch q := option(config, "quotes"); {
	case q.Kind() == graph.KindBool && !q.IsTrue():
		f.quotes = "none"
	case q.Kind() == graph.KindString:
		if f.quotes = q.AsString(); !slices.Contains([]string{"always", "ifNeeded", "none"}, f.quotes) {
			return f, failed("The string value of the field quote is not valid")
		}
	}
	return f, nil
}

func (f csvFormat) line(out []byte, fields []string) []byte {
	return append(f.fields(out, fields), '\n')
}

func (f csvFormat) fields(out []byte, fields []string) []byte {
	for i, text := range fields {
		if i > 0 {
			out = append(out, f.delimiter...)
		}
		if f.quotes == "none" || f.quotes == "ifNeeded" && !strings.ContainsAny(text, f.delimiter+"\"\r\n") {
			out = append(out, text...)
			continue
		}
		out = append(append(append(out, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
	}
	return out
}
