package node

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"graticule/node/internal/httpapi"
)

func TestPagesOfOtherOrigins(t *testing.T) {
	for _, x := range []struct {
		cfg  Config
		want string
	}{{Config{}, "*"}, {Config{AllowedOrigin: "https://app.example.org"}, "https://app.example.org"}, {Config{NoAuth: true}, ""}, {Config{NoAuth: true, AllowedOrigin: "*"}, "*"}} {
		asked := 0
		h := httpapi.SharedWith(x.cfg.originAllowed(), http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked++ }))
		before := httptest.NewRequest("OPTIONS", "/db/neo4j/query/v2", nil)
		before.Header.Set("Access-Control-Request-Method", "POST")
		before.Header.Set("Access-Control-Request-Headers", "authorization,content-type")
		for _, r := range []*http.Request{before, httptest.NewRequest("POST", "/db/neo4j/query/v2", nil)} {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)
			got := w.Header()
			if got.Get("Access-Control-Allow-Origin") != x.want {
				t.Errorf("%s, NoAuth %v, origin %q: %v", r.Method, x.cfg.NoAuth, x.cfg.AllowedOrigin, got)
			}
			if r == before && x.want != "" && (got.Get("Access-Control-Allow-Methods") != "POST" || got.Get("Access-Control-Allow-Headers") != "authorization,content-type" || asked != 0) {
				t.Errorf("asked before: %v, handled %d times", got, asked)
			}
		}
	}
}
