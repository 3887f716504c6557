package health

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestQuorumFailsOpenOnlyIfNoPeerHasOne(t *testing.T) {
	server := func(ready, quorum bool) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !ready || r.FormValue("quorum") == "true" && !quorum {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		}))
		t.Cleanup(s.Close)
		return s.Listener.Addr().String()
	}
	healthy, isolated, starting := server(true, true), server(true, false), server(false, false)
	for _, c := range []struct {
		args []string
		pass bool
	}{
		{[]string{isolated}, true},
		{[]string{"--quorum", healthy}, true},
		{[]string{"--quorum", isolated}, false},
		{[]string{"--quorum", "--fail-open", healthy, isolated}, false},
		{[]string{"--quorum", "--fail-open", isolated, isolated}, true},
		{[]string{"--quorum", "--fail-open", isolated, starting}, false},
		{[]string{"--fail-open", isolated, healthy}, false},
	} {
		cmd := Command()
		cmd.SetArgs(c.args)
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		if err := cmd.ExecuteContext(t.Context()); (err == nil) != c.pass {
			t.Errorf("%v: %v", c.args, err)
		}
	}
}
