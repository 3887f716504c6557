package health

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestReadinessAndLiveness(t *testing.T) {
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/ready" && asked.Add(1) <= 2 || strings.HasPrefix(r.URL.Path, "/db/") || r.FormValue("votes") != "" {
			http.Error(w, "not yet", http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	for _, step := range []struct{ flags, want string }{
		{"--live", "<nil>"}, {"", "not yet"}, {"--wait 1m", "<nil>"}, {"-d shop", "db/shop/cluster/available"},
		{"--quorum", "<nil>"}, {"--quorum --votes", "ready?votes=true"},
	} {
		cmd := Command()
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(append(strings.Fields(step.flags), "--timeout=1m", server.URL))
		if err := cmd.ExecuteContext(t.Context()); !strings.Contains(fmt.Sprint(err), step.want) {
			t.Errorf("%q: got %v, want %s", step.flags, err, step.want)
		}
	}
}

func TestCaughtUp(t *testing.T) {
	primary := func(server, leader string, applied uint64) replica {
		r := replica{ID: "shop"}
		r.Status.Server, r.Status.Leader, r.Status.Applied = server, leader, applied
		r.Status.Primary, r.Status.Voters = true, []string{"a", "b"}
		return r
	}
	for want, replicas := range map[string][]replica{
		"<nil>":                {primary("a", "a", 20), primary("b", "a", 10)},
		"3 entries behind":     {primary("a", "a", 10), primary("b", "a", 7)},
		"no leader":            {primary("a", "a", 10), primary("b", "", 10)},
		"server b is not open": {primary("a", "a", 10)},
	} {
		if err := caughtUp(replicas, map[string]uint64{"shop": 10}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestLocalAddressFollowsTheEnvironment(t *testing.T) {
	for env, want := range map[string]string{
		"": "localhost:7474",
		"NEO4J_server_default__listen__address=0.0.0.0": "localhost:7474",
		"NEO4J_server_http_listen__address=:8080":       "localhost:8080",
		"NEO4J_server_http_listen__address=db1":         "db1:7474",
	} {
		if got, err := localAddress([]string{env}); got != want {
			t.Errorf("%s: got %s (%v), want %s", env, got, err, want)
		}
	}
}

func TestReplicatedFindsThePrimaries(t *testing.T) {
	var addresses [2]string
	var states [2]atomic.Value
	for i, id := range []string{"a", "b"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			member := id
			switch state := states[i].Load().(string); {
			case state == "emptied":
				member = "new"
			case state != "" && r.URL.Path == "/ready":
				http.Error(w, state, http.StatusServiceUnavailable)
				return
			}
			_, _ = fmt.Fprintf(w, `[{"databaseName": "shop", "databaseUuid": "1",
				"databaseStatus": {"memberId": %q, "core": true, "leader": "a", "votingMembers": ["a", "b"]},
				"primaries": [{"serverId": "a", "httpAddress": %q}, {"serverId": "b", "httpAddress": %q}]}]`,
				member, addresses[0], addresses[1])
		}))
		defer server.Close()
		addresses[i] = server.Listener.Addr().String()
	}
	for _, step := range []struct{ a, b, flags, want string }{
		{"", "", "", "<nil>"},
		{"", "stopping", "--stopping", "stopping"},
		{"", "emptied", "--timeout=1s", "server b is not open"},
		{"dropped from the cluster", "stopping", "", "dropped"},
		{"dropped from the cluster", "stopping", "--stopping", "<nil>"},
	} {
		states[0].Store(step.a)
		states[1].Store(step.b)
		cmd := Command()
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(append(strings.Fields(step.flags), "--replicated", addresses[0]))
		if err := cmd.ExecuteContext(t.Context()); !strings.Contains(fmt.Sprint(err), step.want) {
			t.Errorf("%v: got %v", step, err)
		}
	}
}
