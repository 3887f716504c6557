package routing

import (
	"testing"
	"time"
)

func TestOnlyRemoteDriversThatTimeSilenceGetTheShortTimeout(t *testing.T) {
	const long, short = 6 * time.Second, 2 * time.Second
	c := Config{FailoverTimeout: long, RemoteFailoverTimeout: short}
	for driver, want := range map[string]time.Duration{
		"neo4j-go/5.28.4": short, "neo4j-java/6.2.1": short, "neo4j-python/6.0.0": short, "neo4j-python/10.1": short,
		"neo4j-python/5.28.8": long, "neo4j-javascript/6.3.0": long, "neo4j-python": long, "": long,
	} {
		if remote, local := c.ReceiveTimeout(true, driver), c.ReceiveTimeout(false, driver); remote != want || local != long {
			t.Errorf("%q: %v from another region, want %v; %v from this one", driver, remote, want, local)
		}
	}
}
