package routing

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// threeRegions is a cluster seen from eu. Servers named in dead and behind are so.
func threeRegions(dead, behind string) []Server {
	server := func(id, role string, tags ...string) Server {
		region := id[:2]
		return Server{Candidate{
			ID: id, Address: id, Region: region, Role: role, Leader: id == "eu1",
			Alive: !strings.Contains(dead, id), Behind: strings.Contains(behind, id),
			RTT: map[string]time.Duration{"us": 40, "ap": 80}[region],
		}, append(tags, region)}
	}
	return []Server{
		server("ap1", "primary"), server("ap2", ""),
		server("eu1", "primary", "ssd"), server("eu2", "secondary"), server("eu3", ""),
		server("us1", "primary", "ssd"), server("us2", "secondary"), server("us3", "secondary", Analytics),
	}
}

func TestReaders(t *testing.T) {
	for _, c := range []struct {
		cfg                                 Config
		region, rules, policy, dead, behind string
		want                                string
	}{
		{region: "eu", want: "eu2"},
		{region: "eu", cfg: Config{ReadsOnWriters: true}, want: "eu1 eu2"},
		{region: "us", want: "us1 us2"},
		{region: "us", dead: "us1 us2", want: "eu2"},
		{region: "us", dead: "ap1 eu1 eu2 us1 us2", want: "us3"},
		{region: "ap", cfg: Config{NoReadsOnPrimaries: true}, want: "eu2"},
		{region: "ap", cfg: Config{NoReadsOnPrimaries: true}, dead: "eu2 us2", want: "ap1"},
		{region: "eu", policy: Analytics, want: "us3"},
		{region: "eu", policy: Analytics, behind: "us3", want: "eu2"},
		{region: "eu", policy: Analytics, dead: "eu2 us2 us3", want: ""},
		{policy: "builtin_all", want: "ap1 eu1 eu2 us1 us2"},
		{policy: "builtin_prefer_secondaries", want: "eu2 us2"},
		{policy: "unknown", rules: "tags(ap)", want: "ap1"},
		{rules: "tags(ap, us)", want: "ap1 us1 us2"},
		{rules: "groups(us)->tags(ssd)", want: "us1"},
		{rules: "tags(us)->min(2); tags(ap);", behind: "us1", want: "ap1"},
		{rules: "tags(none); all()", want: "ap1 eu2 us1 us2"},
		{rules: "tags(none)", region: "ap", want: "ap1"},
		{rules: "tags(none); halt()", want: ""},
		{rules: "tags(eu); halt()", dead: "eu2", want: "eu1"},
		{rules: "tags(ap); halt()", behind: "ap1", want: "ap1"},
		{rules: "tags(analytics)", want: "us3"},
		{rules: "roles(writer, follower)->tags(ssd)", want: "eu1 us1"},
	} {
		policy, err := ParsePolicy(c.rules)
		if err != nil {
			t.Fatal(err)
		}
		c.cfg.Policies = map[string]Policy{"default": policy}
		table := c.cfg.Table(threeRegions(c.dead, c.behind), Client{Region: c.region, Policy: c.policy})
		if got := strings.Join(table.Read, " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestExecutors(t *testing.T) {
	for _, c := range []struct {
		gateway, dead, behind string
		read, pinned          bool
		want                  string
	}{
		{gateway: "eu3", read: true, want: "eu2 eu1 us1 us2 ap1 us3"},
		{gateway: "eu3", want: "eu1 eu2 us1 ap1 us2 us3"},
		{gateway: "ap2", want: "ap1 eu1 us1 eu2 us2 us3"},
		{gateway: "eu1", read: true, want: "eu1"},
		{gateway: "us2", want: "us2"},
		{gateway: "us2", behind: "us2", dead: "ap1 eu2", read: true, want: "us1 eu1 us3 us2"},
		{gateway: "eu1", pinned: true, want: "us3 eu2 us2"},
		{gateway: "us2", pinned: true, dead: "us3", want: "us2"},
		{gateway: "eu1", pinned: true, dead: "eu2 us2 us3", want: ""},
	} {
		client := Client{Region: c.gateway[:2], Pinned: c.pinned}
		ids := new(Config).Executors(threeRegions(c.dead, c.behind), client, c.gateway, c.read, 0)
		if got := strings.Join(ids, " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestClientRegionAndTTL(t *testing.T) {
	for want, context := range map[Client]map[string]string{
		{Region: "eu"}:                    {"address": "balancer"},
		{Region: "us"}:                    {"address": "us2", "region": ""},
		{Region: "ap", LocalWrites: true}: {"address": "us2", "region": "ap"},
	} {
		if got := ClientOf(context, threeRegions("", ""), "eu"); got != want {
			t.Errorf("%v: %+v", context, got)
		}
	}
	cfg := Config{TTL: time.Minute}
	for dead, want := range map[string]time.Duration{"ap2": time.Minute, "us2": degradedTTL} {
		if got := cfg.TTLOf(cfg.Table(threeRegions(dead, ""), Client{})); got != want {
			t.Errorf("without %s: %v", dead, got)
		}
	}
}

func TestClientSideDomains(t *testing.T) {
	cfg := Config{ServerRouter: true, ClientSideDomains: []string{"*.cluster.local"}}
	if cfg.RoutesOnServer("db-0.svc.Cluster.local:7687") || !cfg.RoutesOnServer("eu.example.com:7687") {
		t.Error("the domain does not decide")
	}
}

func TestMalformedPolicies(t *testing.T) {
	for _, text := range []string{
		"tags", "tags()", "tags(a,)", "tags(a) tags(b)", "tags(a)->", "min(x)", "min(-1)", "roles(boss)", "all(a)",
		"near(a)", "halt(); all()", "tags(a)->halt()",
	} {
		if _, err := ParsePolicy(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// No policy sends a pinned client to a primary.
func FuzzPolicy(f *testing.F) {
	f.Add("tags(us,ssd)->min(2); roles(writer); halt()")
	f.Add("roles(follower); all()")
	f.Fuzz(func(t *testing.T, text string) {
		policy, _ := ParsePolicy(text)
		cfg := Config{Policies: map[string]Policy{"default": policy}}
		for _, id := range cfg.Executors(threeRegions("", ""), Client{Pinned: true}, "eu1", false, 1) {
			if !slices.Contains([]string{"eu2", "us2", "us3"}, id) {
				t.Errorf("%s is no secondary", id)
			}
		}
	})
}
