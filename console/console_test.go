package console

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
)

func get(h http.HandlerFunc, path string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
	r.Header.Set("Accept-Encoding", "gzip")
	h(w, r)
	return w
}

func TestPageHasAFreshNonce(t *testing.T) {
	s := &Site{files: fstest.MapFS{root + "index.html": {Data: []byte("{nonce}")}}}
	first, second := get(s.ServePage, "/"), get(s.ServePage, "/")
	csp := first.Header().Get("Content-Security-Policy")
	if !strings.Contains(csp, "'nonce-"+first.Body.String()+"'") || strings.Contains(csp, "unsafe") {
		t.Errorf("page %q has the policy %q", first.Body, csp)
	}
	if first.Body.String() == second.Body.String() {
		t.Error("the nonce was reused")
	}
}

func TestFallbackWithoutABundle(t *testing.T) {
	teapot := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }
	s := &Site{files: fstest.MapFS{}, cfg: Config{Fallback: teapot}}
	if code := get(s.ServePage, "/").Code; code != http.StatusTeapot {
		t.Errorf("status %d", code)
	}
}

func TestAssets(t *testing.T) {
	s := &Site{files: fstest.MapFS{root + "assets/a.js": {Data: []byte("code")}, root + "index.html": {}}}
	z, err := gzip.NewReader(get(s.ServeAsset, "/console/assets/a.js").Body)
	if err != nil {
		t.Fatal(err)
	}
	if content, err := io.ReadAll(z); err != nil || string(content) != "code" {
		t.Errorf("content %q, error %v", content, err)
	}
	for _, name := range []string{"b.js", "..", "../index.html"} {
		if code := get(s.ServeAsset, "/console/assets/"+name).Code; code != http.StatusNotFound {
			t.Errorf("%s: status %d", name, code)
		}
	}
}
