package queryapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"graticule/bolt"
	"graticule/status"
)

// refusingBackend refuses each login with a message.
type refusingBackend struct {
	bolt.Session
	message string
}

func (b refusingBackend) Connect(context.Context, bolt.ConnInfo) (bolt.Session, error) { return b, nil }
func (refusingBackend) Failure(err error) *status.Error                                { return status.As(err) }
func (refusingBackend) Close()                                                         {}

func (b refusingBackend) Logon(context.Context, bolt.Auth) error {
	return status.New(status.Unauthorized, "42NFF", "%s", b.message)
}

func TestARefusedLoginKeepsItsReason(t *testing.T) {
	for message, want := range map[string]string{
		"The client is unauthorized due to authentication failure.":                     "Invalid credential.",
		"The client is unauthorized due to authentication failure: groups are missing.": "Invalid credential: groups are missing.",
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		r.Header.Set("Authorization", "Bearer token")
		if _, err := (&API{backend: refusingBackend{message: message}}).login(r); err == nil || status.As(err).Message != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
