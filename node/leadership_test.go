package node_test

import (
	"testing"
	"time"

	"graticule/node"
)

// The leader goes to a server with the tag that the settings name.
func TestTheLeaderHasItsTag(t *testing.T) {
	if simulated(t, TestTheLeaderHasItsTag) {
		return
	}
	tags := func(c *node.Config, v string) error {
		c.LeaderTags = map[string]string{"": "nobody", "neo4j": v}
		return nil
	}
	c := startClusterWith(t, func(i int, cfg *node.Config) {
		cfg.Tags = []string{cfg.Name}
		cfg.Settings = []node.Setting{{Name: "tag", Live: true, Read: tags}}
	}, "north", "south", "west")
	for _, m := range c.members {
		for _, other := range c.members {
			c.run(c.driver("bolt", other), "CALL dbms.setConfigValue('tag', $tag)", map[string]any{"tag": m.cfg.Name})
		}
		eventually(t, 30*time.Second, "the server with the tag leads", func() bool { return leaderOf(c) == m.cfg.Name })
	}
}
