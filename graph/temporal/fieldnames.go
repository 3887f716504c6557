package temporal

import (
	"maps"
	"slices"
	"strings"

	"graticule/graph"
)

// spellings maps each field name, in its documented spelling and in lower case, to the documented spelling.
var spellings = func() map[string]string {
	out := map[string]string{}
	readOnly := []string{"weekYear", "weekDay", "quarterDay", "offset", "offsetMinutes", "offsetSeconds"}
	for _, name := range slices.Concat(readOnly, slices.Collect(maps.Keys(known)), slices.Collect(maps.Keys(durationParts))) {
		out[name], out[strings.ToLower(name)] = name, name
	}
	return out
}()

// FieldName returns the documented spelling of a field of a temporal value or a duration, whose names ignore case.
// Any other name is returned as it is.
func FieldName(name string) string {
	if field, ok := spellings[name]; ok {
		return field
	}
	if field, ok := spellings[strings.ToLower(name)]; ok {
		return field
	}
	return name
}

// constructorField is FieldName for a key of a constructor's map, where synonyms are one field.
func constructorField(key string) string {
	switch name := FieldName(key); {
	case name == "weekDay":
		return "dayOfWeek"
	case name == "quarterDay":
		return "dayOfQuarter"
	case known[name] != 0:
		return name
	}
	return key
}

// respelled returns the fields of a constructor under their documented names.
func respelled(m *graph.Map) (*graph.Map, error) {
	if !slices.ContainsFunc(m.Keys(), func(key string) bool { return known[key] == 0 }) {
		return m, nil
	}
	out := graph.NewMap(m.Len())
	for i := range m.Len() {
		key, v := m.At(i)
		name := constructorField(key)
		if _, twice := out.Get(name); twice {
			return nil, missing(name, "cannot re-assign %s", name)
		}
		out.Put(name, v)
	}
	return out, nil
}
