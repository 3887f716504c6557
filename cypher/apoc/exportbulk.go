package apoc

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

var headerTypes = map[graph.Kind]string{
	graph.KindBool: "boolean", graph.KindInt: "long", graph.KindFloat: "double", graph.KindBytes: "byte[]",
	graph.KindDate: "date", graph.KindTime: "time", graph.KindLocalTime: "localtime", graph.KindDateTime: "datetime",
	graph.KindLocalDateTime: "localdatetime", graph.KindDuration: "duration", graph.KindPoint: "point",
}

// headerType gives the type of a property as the headers of neo4j-admin name it.
func headerType(v graph.Value) string {
	if v.Kind() != graph.KindList {
		return cmp.Or(headerTypes[v.Kind()], "string")
	}
	if len(v.AsList()) == 0 {
		return "string[]"
	}
	return headerType(v.AsList()[0]) + "[]"
}

// partEscapes keeps the files of different labels apart, and in one folder.
var partEscapes = strings.NewReplacer("%", "%25", "/", "%2F", `\`, "%5C", ".", "%2E")

func bulkPart(e *exported) string {
	part := "relationships"
	if e.node {
		part = "nodes"
	}
	for _, name := range e.names {
		part += "." + partEscapes.Replace(name)
	}
	return part
}

// bulkCSV writes files for an importer: one for each set of labels and each type.
func (x *export) bulkCSV(s *selection, f csvFormat) error {
	if x.file == "" || s.rows != nil {
		return failed("`bulkImport` writes files, from apoc.export.csv.all, .data or .graph")
	}
	types := map[string]map[string]string{} // by part and key
	err := x.described(s.entities, func(e *exported) error {
		part := bulkPart(e)
		if types[part] == nil {
			types[part] = map[string]string{}
		}
		for i := range e.properties.Len() {
			key, v := e.properties.At(i)
			switch old, now := types[part][key], headerType(v); {
			case v.Kind() == graph.KindList && len(v.AsList()) == 0: // CSV cannot hold it
			case old == "" || old == now:
				types[part][key] = now
			case old+now == "longdouble" || old+now == "doublelong":
				types[part][key] = "double"
			default:
				types[part][key] = "string"
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	columns := map[string][]string{}
	err = x.described(s.entities, func(e *exported) error {
		part := bulkPart(e)
		if _, begun := columns[part]; !begun {
			columns[part] = slices.Sorted(maps.Keys(types[part]))
			if err := x.bulkHeader(f, e, columns[part], types[part]); err != nil {
				return err
			}
		}
		x.part = part
		return cmp.Or(x.bulkRow(f, e, columns[part]), x.count(e.ref), x.drain())
	})
	x.batches = 1
	return cmp.Or(err, x.result(true))
}

func (x *export) bulkHeader(f csvFormat, e *exported, keys []string, types map[string]string) error {
	fields := []string{":START_ID", ":END_ID", ":TYPE"}
	if e.node {
		fields = []string{":ID"}
	}
	for _, key := range keys {
		if types[key] != "string" || strings.Contains(key, ":") {
			key += ":" + types[key]
		}
		fields = append(fields, key)
	}
	if e.node {
		fields = append(fields, ":LABEL")
	}
	if x.part = bulkPart(e); truth(x.config, "separateHeader", false) {
		x.part = "header." + x.part
	}
	x.w.out = f.line(x.w.out, fields)
	return x.drain()
}

func (x *export) bulkRow(f csvFormat, e *exported, keys []string) (err error) {
	var values []graph.Value
	for _, key := range keys {
		values = append(values, option(e.properties, key))
	}
	if e.node {
		x.w.out, values = f.fields(x.w.out, []string{idText(e.ref)}), append(values, graph.Strings(e.names))
	} else {
		x.w.out = f.fields(x.w.out, []string{idText(e.start), idText(e.end), e.names[0]})
	}
	between := textOption(x.config, "arrayDelim", ";")
	for _, v := range values {
		list := fn.ListOf(v)
		if x.print(f.delimiter); v.IsNull() || len(list) == 0 { // without quotes, unlike an empty string
			continue
		}
		cells := make([]string, len(list))
		for i := range list {
			if cells[i], err = x.cell(list[i]); err != nil {
				return err
			}
			if v.Kind() == graph.KindList && strings.Contains(cells[i], between) {
				return failed("the list element %.60q holds '%s': choose another `arrayDelim`", cells[i], between)
			}
		}
		x.w.out = f.fields(x.w.out, []string{strings.Join(cells, between)})
	}
	x.print("\n")
	return nil
}
