package golden

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"testing"
)

// CheckJSON is Check for the JSON of values, which are pointers. What the file pins must also decode to each value.
func CheckJSON(t testing.TB, file string, values map[string]any) {
	t.Helper()
	var got []Bytes
	for _, name := range slices.Sorted(maps.Keys(values)) {
		data, err := json.Marshal(values[name])
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got = append(got, Bytes{name, data})
	}
	for i, pinned := range Check(t, file, got...) {
		want := values[got[i].Name]
		read := reflect.New(reflect.TypeOf(want).Elem()).Interface()
		if err := json.Unmarshal(pinned.Data, read); err != nil || !reflect.DeepEqual(read, want) {
			t.Errorf("%s is read as %+v (%v)", pinned.Name, read, err)
		}
	}
}
