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
				if fields[i], err = x.field(v); err != nil {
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
	nodeHeader, ofNodes, err := x.header(s.nodes, "_id:id", "_labels:label")
	if err != nil {
		return err
	}
	relHeader, ofRels, err := x.header(s.rels, "_start:id", "_end:id", "_type:label")
	if err != nil {
		return err
	}
	line(slices.Concat(nodeHeader, relHeader))
	err = s.nodes(func(n graph.Value) error {
		fields := []string{idText(n), ""}
		for _, l := range nodeLabels(x.w.c, n) {
			fields[1] += ":" + l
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
		start, end := relEnds(x.w.c, r)
		fields, err := x.values([]string{idText(start), idText(end), relType(x.w.c, r)}, r, ofRels)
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

// header gives the fixed columns and one for each property of entities, and the keys of those in order. With
// `useTypes`, a column whose values are all integers or all floats says so.
func (x *export) header(entities scan, fixed ...string) (columns, keys []string, err error) {
	suffixes := map[string]string{}
	err = x.described(entities, func(e *exported) error {
		for i := range e.properties.Len() {
			key, v := e.properties.At(i)
			suffix := numberSuffixes[v.Kind()]
			if before, seen := suffixes[key]; seen && before != suffix {
				suffix = ""
			}
			suffixes[key] = suffix
		}
		return nil
	})
	keys = slices.Sorted(maps.Keys(suffixes))
	if !truth(x.config, "useTypes", false) {
		for _, column := range fixed {
			columns = append(columns, column[:strings.IndexByte(column, ':')])
		}
		return append(columns, keys...), keys, err
	}
	slices.SortFunc(keys, func(a, b string) int { return strings.Compare(a+suffixes[a], b+suffixes[b]) })
	for _, key := range keys {
		fixed = append(fixed, key+suffixes[key])
	}
	return fixed, keys, err
}

var numberSuffixes = map[graph.Kind]string{graph.KindInt: ":int", graph.KindFloat: ":float"}

// values appends a field for each property of an entity.
func (x *export) values(fields []string, entity graph.Value, keys []string) ([]string, error) {
	p, err := x.w.c.Properties(entity)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		v, _ := p.Get(k)
		text, err := x.field(v)
		if err != nil {
			return nil, err
		}
		fields = append(fields, text)
	}
	return fields, nil
}

// nullField stands for null among fields. It is no UTF-8, so no value has this text.
const nullField = "\xff"

// field is cell that keeps null apart from the empty string.
func (x *export) field(v graph.Value) (string, error) {
	if v.IsNull() {
		return nullField, nil
	}
	return x.cell(v)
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
	nulls     bool   // null is never quoted, and the empty string is
}

func csvFormatOf(config *graph.Map) (f csvFormat, err error) {
	f = csvFormat{",", "always", truth(config, "differentiateNulls", false)}
	if d := option(config, "delim"); d.Kind() == graph.KindString {
		if f.delimiter = strings.Replace(d.AsString(), `\t`, "\t", 1); utf8.RuneCountInString(f.delimiter) != 1 {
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
		if text == nullField {
			if text = ""; f.nulls {
				continue
			}
		}
		needed := strings.ContainsAny(text, f.delimiter+"\"\r\n") || text == "" && f.nulls
		if f.quotes == "none" || f.quotes == "ifNeeded" && !needed {
			out = append(out, text...)
			continue
		}
		out = append(append(append(out, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
	}
	return out
}
