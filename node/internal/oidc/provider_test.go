package oidc

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func TestAFetchThatOneLoginAbandonsDoesNotFailOthers(t *testing.T) {
	t.Parallel()
	first, leave := context.WithCancelCause(t.Context())
	defer leave(nil)
	var requests atomic.Int32
	keys := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			leave(errors.New("the client has gone"))
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, `{"keys": []}`)
	}))
	defer keys.Close()
	p, err := New("corp", Config{Issuer: keys.URL, JWKSURI: keys.URL, Audience: "graph"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	waitingSince := time.Now().Add(-time.Minute)
	if err := p.Refresh(first); !errors.Is(err, ErrUnavailable) {
		t.Fatalf("the login that has left: %v", err)
	}
	if err := p.refreshAfter(t.Context(), waitingSince); err != nil {
		t.Errorf("a login that has waited for that fetch: %v", err)
	}
}
