package node_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"graticule/node"
)

// probe returns the status of a GET at a member, or 0 if there is no answer.
func probe(m *member, path string) int {
	r, err := http.Get("http://" + m.cfg.HTTP.Listen + path)
	if err != nil {
		return 0
	}
	_ = r.Body.Close()
	return r.StatusCode
}

func TestQuorumProbeFollowsTheSystemLeader(t *testing.T) {
	if simulated(t, TestQuorumProbeFollowsTheSystemLeader) {
		return
	}
	c := startCluster(t, "eu", "us", "eu")
	region := []*member{c.members[0], c.members[2]} // a voter and a secondary
	await := func(want int) {
		for _, m := range region {
			eventually(t, time.Minute, m.cfg.Name+" answers "+http.StatusText(want), func() bool {
				return probe(m, "/ready?quorum=true") == want
			})
		}
		for _, m := range region {
			for _, path := range []string{"/ready", "/ready?quorum=true&failOpen=true"} {
				if code := probe(m, path); code != http.StatusOK {
					t.Errorf("%s of %s: %d", path, m.cfg.Name, code)
				}
			}
		}
	}
	await(http.StatusOK)
	c.members[1].stop()
	await(http.StatusServiceUnavailable)
	c.start(c.members[1])
	await(http.StatusOK)
	if code := probe(region[0], "/ready?quorum=yes"); code != http.StatusBadRequest {
		t.Errorf("a mistyped probe: %d", code)
	}
}

func TestADrainingServerFailsItsProbesAndServes(t *testing.T) {
	if simulated(t, TestADrainingServerFailsItsProbesAndServes) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.DrainTime = 4 * time.Second }, "eu")
	m := c.members[0]
	driver := c.driver("bolt", m)
	c.run(driver, "RETURN 1", nil)
	c.requestAs("neo4j", "", "POST /db/neo4j/query/v2")
	stopped := make(chan struct{})
	go func() { defer close(stopped); m.stop() }()
	defer func() { <-stopped }()
	eventually(t, time.Minute, "the probe fails", func() bool { return probe(m, "/ready") == http.StatusServiceUnavailable })
	if _, _, err := c.autoCommit(driver, "CREATE ()"); err != nil {
		t.Error(err)
	}
	if code, body := c.requestAs("neo4j", "", "POST /db/neo4j/query/v2"); !strings.Contains(body, "served") {
		t.Errorf("a query over HTTP: %d %s", code, body)
	}
	for path, want := range map[string]int{"/live": 200, "/ready?quorum=true": 503, "/db/neo4j/cluster/available": 404} {
		if code := probe(m, path); code != want {
			t.Errorf("%s: %d", path, code)
		}
	}
	var refusal error
	eventually(t, time.Minute, "the connection is dismissed", func() bool {
		_, _, refusal = c.autoCommit(driver, "RETURN 1")
		return refusal != nil
	})
	if !strings.Contains(refusal.Error(), "Nothing was done") {
		t.Errorf("the client is told %v", refusal)
	}
}
