package seedsource

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"
)

func TestObjectsRespectTheUsersLimits(t *testing.T) {
	var requests atomic.Int32
	storage := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
	}))
	defer storage.Close()
	t.Setenv("STORAGE_EMULATOR_HOST", storage.URL)
	t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", "")
	for _, limits := range []Limits{{Confined: true}, {Denied: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}}} {
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond) // the client retries a refused dial
		_, err := Opener{Limits: limits, IdleTimeout: IdleTimeout}.Object(ctx, "gs://bucket/seed")
		cancel()
		if err == nil || requests.Load() > 0 {
			t.Fatalf("%+v reached the bucket (%v)", limits, err)
		}
	}
	r, err := Opener{IdleTimeout: IdleTimeout}.Object(t.Context(), "gs://bucket/seed")
	if err != nil {
		t.Fatal(err)
	}
	_ = r.Close()
}
