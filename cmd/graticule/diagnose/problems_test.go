package diagnose

import (
	"strings"
	"testing"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
)

func healthy() *cluster {
	now := time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC)
	return &cluster{
		taken: now,
		tables: map[string][]httpclient.Row{
			"servers":   {{"name": "a", "health": "Available", "state": "Enabled", "version": "1"}},
			"databases": {{"name": "orders", "requestedStatus": "online", "currentStatus": "online", "writer": true}},
		},
		servers: []*server{{name: "a", report: report{
			ServerID: "1", Quorum: true, Started: now.Add(-time.Hour), Certificates: map[string]time.Time{"bolt": now.AddDate(1, 0, 0)},
		}}},
	}
}

func TestEachFaultGivesOneProblem(t *testing.T) {
	if found := problems(healthy()); len(found) > 0 {
		t.Fatalf("a healthy cluster has %v", found)
	}
	metric := func(text string) func(*cluster) {
		return func(c *cluster) { c.servers[0].metrics = parseMetrics(text) }
	}
	for want, fault := range map[string]func(*cluster){
		"is unavailable":        func(c *cluster) { c.tables["servers"][0]["health"] = "Unavailable" },
		"orders has no leader":  func(c *cluster) { c.tables["databases"][0]["writer"] = false },
		"orders is quarantined": func(c *cluster) { c.tables["databases"][0]["currentStatus"] = "quarantined" },
		"no leader of system":   func(c *cluster) { c.servers[0].report.Quorum = false },
		"expired at":            func(c *cluster) { c.servers[0].report.Certificates["bolt"] = c.taken.Add(-time.Hour) },
		"expires at":            func(c *cluster) { c.servers[0].report.Certificates["bolt"] = c.taken.Add(time.Hour) },
		"not been backed up":    func(c *cluster) { c.servers[0].report.Started = c.taken.AddDate(0, 0, -3) },
		"clock":                 func(c *cluster) { c.servers[0].skew = time.Minute },
		"survival goal":         func(c *cluster) { c.tables["survivability"] = []httpclient.Row{{"satisfied": false}} },
		"disk is full":          metric("graticule_disk_full 1\ngraticule_disk_free_bytes 1e+06\n"),
		"of orders on server a": metric(`graticule_replication_lag_seconds{database="orders"} 60` + "\n"),
		"cannot be written":     metric(`graticule_archive_failing{database="orders"} 1` + "\n"),
		"has gaps":              metric(`graticule_archive_gaps{database="orders"} 2` + "\n"),
		"behind its archive":    metric(`graticule_standby_lag_seconds{database="orders"} 600` + "\n"),
		"orders has not been":   metric(`graticule_backup_timestamp_seconds{database="orders"} 1.7e+09` + "\n"),
	} {
		c := healthy()
		fault(c)
		if found := problems(c); len(found) != 1 || !strings.Contains(found[0].text, want) || found[0].remedy == "" {
			t.Errorf("want %q, got %v", want, found)
		}
	}
}

func TestAnArchiveCountsAsABackup(t *testing.T) {
	c := healthy()
	c.servers[0].report.Started = c.taken.AddDate(0, 0, -3)
	c.servers[0].metrics = parseMetrics(`graticule_archive_restorable{database="orders"} 1` + "\n")
	if found := problems(c); len(found) > 0 {
		t.Error(found)
	}
}

func FuzzParseMetrics(f *testing.F) {
	f.Add(`graticule_is_leader{database="orders"} 1` + "\n# HELP x\n")
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range parseMetrics(text) {
			if !strings.Contains(text, "graticule_"+s.name) {
				t.Errorf("%q is not in the text", s.name)
			}
		}
	})
}
