package apoc

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"graticule/cypher/internal/ddl"
	"graticule/graph"
)

// json reads what apoc.export.json writes. Only JSON lines are streamed; the other forms are one value.
func (im *importer) json() error {
	return im.open(im.c.arg("urlOrBinaryFile"), func(text io.Reader) error {
		n := 1
		err := eachJSON(im.c.Functions(), text, func(v graph.Value) error {
			err := im.jsonEntities(v)
			if err == nil {
				n++
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("JSON value %d: %w", n, err)
		}
		return nil
	})
}

func (im *importer) parseJSON(text string) (graph.Value, error) {
	if err := fits(im.c.Functions(), jsonGrowth*int64(len(text))); err != nil {
		return graph.Null, err
	}
	return (&jsonReader{text: text}).value(0)
}

// jsonEntities imports an entity, or those within a list or an object.
func (im *importer) jsonEntities(v graph.Value) error {
	if v.Kind() == graph.KindList {
		return listed(v.AsList())(im.jsonEntities)
	}
	if v.Kind() != graph.KindMap {
		return errors.New(`want objects whose "type" is "node" or "relationship"; apoc.load.json reads other JSON`)
	}
	switch m := v.AsMap(); textOption(m, "type", "") {
	case "node":
		labels := texts(option(m, "labels"))
		properties, err := im.jsonProperties(m, "node", labels)
		if err != nil {
			return err
		}
		if id := jsonID(m); id != "" && !truth(im.config, "cleanup", false) {
			properties.Put(im.idProperty(), graph.String(id))
		}
		return im.node(jsonID(m), labels, properties)
	case "relationship":
		name := textOption(m, "label", "")
		properties, err1 := im.jsonProperties(m, "rel", []string{name})
		start, err2 := im.jsonEnd(mapOption(m, "start"))
		end, err3 := im.jsonEnd(mapOption(m, "end"))
		if err := cmp.Or(err1, err2, err3); err != nil {
			return err
		}
		return im.relationship(name, start, end, properties)
	default:
		for _, key := range m.Keys() {
			if err := im.jsonEntities(option(m, key)); err != nil {
				return err
			}
		}
		return nil
	}
}

func (im *importer) idProperty() string {
	return textOption(im.config, "importIdName", "neo4jImportId")
}

func jsonID(entity *graph.Map) string {
	if id := option(entity, "id"); !id.IsNull() {
		return textOf(id)
	}
	return ""
}

// jsonEnd finds a node of this import or, by its labels and its id property, of an earlier one.
func (im *importer) jsonEnd(end *graph.Map) (graph.NodeID, error) {
	key := jsonID(end)
	if id, found := im.ids[key]; found {
		return id, nil
	}
	pattern := ""
	for _, label := range texts(option(end, "labels")) {
		pattern += ":" + ddl.Name(label)
	}
	rows, err := im.c.Look("MATCH (n"+pattern+" {"+ddl.Name(im.idProperty())+": $id}) RETURN n LIMIT 2", params("id", graph.String(key)))
	if err != nil {
		return 0, err
	}
	if len(rows.Values) != 1 {
		return 0, fmt.Errorf("a relationship refers to the id %q, which no single node before it has", key)
	}
	im.ids[key] = rows.Values[0][0].NodeID()
	return im.ids[key], nil
}

// jsonProperties gives the properties of a "node" or a "rel", filtered and typed as the options for its names say.
// The fields of an object become properties named object.field, unless it is a point.
func (im *importer) jsonProperties(entity *graph.Map, of string, names []string) (*graph.Map, error) {
	filters, mappings := mapOption(im.config, of+"PropFilter"), mapOption(im.config, of+"PropertyMappings")
	dropped := texts(option(filters, "_all"))
	for _, name := range names {
		dropped = append(dropped, texts(option(filters, name))...)
	}
	out := &graph.Map{}
	var keyBytes int64 // a prefix is repeated in each key below it
	var add func(prefix string, m *graph.Map) error
	add = func(prefix string, m *graph.Map) (err error) {
		for i := range m.Len() {
			key, v := m.At(i)
			if keyBytes += int64(len(prefix)); prefix != "" {
				if err := fits(im.c.Functions(), keyBytes); err != nil {
					return err
				}
			}
			key = prefix + key
			kind := ""
			if holdsPoints(v) {
				kind = "point"
			}
			for _, name := range names {
				kind = textOption(mapOption(mappings, name), key, kind)
			}
			switch {
			case v.IsNull(), slices.Contains(dropped, key):
			case kind != "":
				v, err = im.typedAs(kind, v)
				out.Put(key, v)
			case v.Kind() == graph.KindMap:
				err = add(key+".", v.AsMap())
			default:
				out.Put(key, v)
			}
			if err != nil {
				return fmt.Errorf("property %.200q: %w", key, err)
			}
		}
		return nil
	}
	return out, add("", mapOption(entity, "properties"))
}

// holdsPoints recognises an object only in the exact form in which exports write a point, which has the third
// coordinate even if that is null. A list of objects cannot be stored as anything but points.
func holdsPoints(v graph.Value) bool {
	if l := v.AsListOrNil(); len(l) > 0 {
		return !option(mapOr(l[0]), "crs").IsNull()
	}
	keys := slices.Sorted(slices.Values(mapOr(v).Keys()))
	return slices.Equal(keys, []string{"crs", "x", "y", "z"}) ||
		slices.Equal(keys, []string{"crs", "height", "latitude", "longitude"})
}
