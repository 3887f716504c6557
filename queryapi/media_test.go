package queryapi

import (
	"net/http/httptest"
	"strings"
	"testing"
)

func TestMediaTypesAndVectors(t *testing.T) {
	a := New(&backend{})
	defer a.Close()
	vector := func(kind, coordinates string) string {
		return `{"$type":"Vector","_value":{"coordinatesType":"` + kind + `","coordinates":[` + coordinates + `]}}`
	}
	const one = `{"$type":"Integer","_value":"1"}`
	for _, c := range []struct{ accept, value, wantType, want string }{
		{typed10, one, typed10, one},
		{typed + ".v9.9, " + plain + ";q=0.5, " + typed11 + ";q=0.9", one, typed11, one},
		{typed + ".v9.9", one, plain, `{"p":1}`},
		{typed11, vector("INT8", `"1","-128"`), typed11, vector("INT8", `"1","-128"`)},
		{typed11, vector("FLOAT32", `"1.5"`), typed11, vector("FLOAT32", `"1.5"`)},
		{typed, vector("INT8", `"1"`), typed, `"$type":"Unsupported"`},
		{typed11, vector("INT8", `"128"`), plain, "no finite INT8"},
		{typed11, vector("FLOAT32", `"1e39"`), plain, "no finite FLOAT32"},
		{typed11, vector("FLOAT64", `null`), plain, "no finite FLOAT64"},
		{typed11, vector("INT8", ``), plain, "1 to 4096"},
		{typed11, vector("INT7", `"1"`), plain, "which is INT8"},
	} {
		body := strings.NewReader(`{"statement":"params","parameters":{"p":` + c.value + `}}`)
		req := httptest.NewRequestWithContext(t.Context(), "POST", "/db/d/query/v2", body)
		req.Header.Set("Content-Type", typed11)
		req.Header.Set("Accept", c.accept)
		req.SetBasicAuth("neo4j", "right")
		w := httptest.NewRecorder()
		a.ServeHTTP(w, req)
		if got := w.Header().Get("Content-Type"); got != c.wantType || !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s as %s: %s %s", c.value, c.accept, got, w.Body)
		}
	}
}
