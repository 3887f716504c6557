package seedsource

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"
)

func TestASilentSourceTimesOut(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/body" {
			_ = http.NewResponseController(w).Flush()
		}
		<-r.Context().Done()
	}))
	defer web.Close()
	for _, path := range []string{"/headers", "/body"} {
		u := &url.URL{Scheme: "http", Host: web.Listener.Addr().String(), Path: path, RawQuery: "sig=xyzzy"}
		body, err := Opener{IdleTimeout: 100 * time.Millisecond}.HTTP(t.Context(), u)
		if err == nil {
			_, err = io.ReadAll(body)
			_ = body.Close()
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) && !os.IsTimeout(err) || strings.Contains(err.Error(), "xyzzy") {
			t.Errorf("%s: %v", path, err)
		}
	}
}
