package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

func TestPlacementOptionsAndSelfHealing(t *testing.T) {
	if simulated(t, TestPlacementOptionsAndSelfHealing) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.SelfHealingGracePeriod = 2 * time.Second }, "eu", "us", "ap", "eu")
	d := c.driver("bolt", c.members[0])
	rows := func(query string) string {
		return fmt.Sprint(c.run(d, query, nil, neo4j.ExecuteQueryWithDatabase("system")))
	}
	await := func(query, want string) {
		t.Helper()
		eventually(t, time.Minute, query+" gives "+want, func() bool { return rows(query) == want })
	}
	for command, cause := range map[string]string{
		"CREATE DATABASE bad OPTIONS {survive: 'planet'}":                                        "'server', 'zone' or 'region'",
		"CREATE DATABASE bad TOPOLOGY 1 PRIMARY OPTIONS {survive: 'server'}":                     "at least 3 primaries",
		"CREATE DATABASE bad OPTIONS {survive: 'region', allowedRegions: ['eu', 'us']}":          "1 more server",
		"CREATE DATABASE bad OPTIONS {allowedRegions: ['mars']}":                                 "'ap', 'eu', 'us'",
		"CREATE DATABASE bad OPTIONS {allowedRegions: []}":                                       "at least one region",
		"CREATE DATABASE bad OPTIONS {allowedRegions: ['us'], secondariesPerRegion: {eu: 1}}":    "excludes",
		"CREATE DATABASE bad TOPOLOGY 1 PRIMARY 2 SECONDARIES OPTIONS {secondariesPerRegion: 0}": "adds up to 0",
		"ALTER DATABASE neo4j SET OPTION secondariesPerRegion 1":                                 "region 'ap' has servers for 0",
		"ALTER DATABASE neo4j SET OPTION allowedRegions null":                                    "must be a list",
		"CALL dbms.cluster.planTopology([])":                                                     "1 to 11 primaries",
	} {
		_, _, err := c.autoCommit(d, command)
		if err == nil || !strings.Contains(err.Error(), cause) || !strings.Contains(err.Error(), "ArgumentError") {
			t.Errorf("%s: %v, want %q", command, err, cause)
		}
	}

	// A database follows its allowed regions, and its secondary finds a leader that it did not start with.
	_, summary, err := c.autoCommit(d, "CREATE DATABASE local TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['us']} WAIT")
	if err != nil || len(summary.Notifications()) != 1 || !strings.Contains(summary.Notifications()[0].Code(), "SingleCopy") {
		t.Fatalf("a single copy: %v, %v", summary, err)
	}
	rows("ALTER DATABASE local SET OPTION allowedRegions ['us', 'eu'] SET OPTION secondariesPerRegion {eu: 1} WAIT")
	rows("ALTER DATABASE local SET OPTION allowedRegions ['eu']")
	await("SHOW SERVERS YIELD name, hosting WHERE 'local' IN hosting RETURN name", "[[eu-0] [eu-3]]")
	c.run(c.driver("bolt", c.members[3]), "CREATE ()", nil, neo4j.ExecuteQueryWithDatabase("local"))
	rows("ALTER DATABASE local REMOVE OPTION secondariesPerRegion")
	await("SHOW DATABASE local YIELD options RETURN DISTINCT options", "[[map[allowedRegions:[eu]]]]")
	await("CALL dbms.cluster.planTopology(['eu', 'us', 'ap']) YIELD commitMillis RETURN count(commitMillis)", "[[9]]")

	const survival = "CALL dbms.cluster.survivability() YIELD survives, satisfied"
	rows("DROP DATABASE local")
	rows("ALTER DATABASE neo4j SET OPTION survive 'region'")
	rows("ALTER SERVER 'eu-3' SET OPTIONS {modeConstraint: 'NONE'}")
	await(survival, "[[region true] [region true]]")
	c.run(d, "CREATE (:Kept)", nil)

	// The secondary replaces a lost primary and its vote on system, and gives both back.
	c.members[2].stop()
	await(survival, "[[server false] [server true]]")
	c.run(d, "CREATE (:Kept)", nil)
	c.start(c.members[2])
	await(survival, "[[region true] [region true]]")
	await("SHOW DATABASE neo4j YIELD currentPrimariesCount AS p, currentSecondariesCount AS s RETURN DISTINCT p, s", "[[3 1]]")
	c.awaitReady(c.members[2])
	await("CALL dbms.cluster.checkConsistency('neo4j') YIELD status RETURN status, count(*)", "[[consistent 4]]")
	events := rows("CALL dbms.cluster.events() YIELD message")
	for _, want := range []string{
		"is the leader in term", "from us-1 to eu-0: a command of neo4j", "ap-2 is unreachable",
		"from ap-2 to eu-3: ap-2 is lost; the secondary there is promoted", "from eu-3 to ap-2: the goal is",
	} {
		if !strings.Contains(events, want) {
			t.Errorf("no event says %q: %s", want, events)
		}
	}
}
