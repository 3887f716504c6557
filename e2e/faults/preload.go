package main

import (
	"context"
	"errors"
	"fmt"
	"log"
)

// checkLocalLoad adds primaries far from the leader, in a region that has the data: one from a secondary, one from that
// primary, and one by promotion. None may fetch the database across the WAN again.
func checkLocalLoad(ctx context.Context, o options) error {
	const commits, size = 8, 500_000
	o.voters, o.spares, o.wan = 1, 2, true
	o.settings = []string{"db.cluster.raft.log.retained_size=256m"} // the leader could send its whole log
	return withCluster(ctx, o, []int{0, 1, 1, 1}, func(c *cluster) error {
		leader := c.servers[0].driver
		for range commits {
			if err := ensure(ctx, leader, "neo4j", "CREATE (:Item {data: $data})", params{"data": noise(size)}); err != nil {
				return err
			}
		}
		const emptyFirst = "SHOW SERVERS YIELD name, hosting WHERE name <> 'server0' RETURN name ORDER BY size(hosting)"
		var names []any
		if err := retry(ctx, recoveryTimeout, "list the servers", func(ctx context.Context) error {
			rows, err := query(ctx, leader, "system", emptyFirst, nil)
			if len(rows) != 3 {
				return errors.Join(errors.New("some have not joined"), err)
			}
			for _, row := range rows {
				names = append(names, row.Values[0])
			}
			return nil
		}); err != nil {
			return err
		}
		if err := compareHashes(ctx, leader, "neo4j", 2); err != nil {
			return err
		}
		for i, name := range names {
			primaries, secondaries := i+2, min(1, 2-i)
			c.takeWANBytes()
			allow := fmt.Sprintf("ALTER SERVER '%s' SET OPTIONS {modeConstraint: 'NONE'}", name)
			if err := errors.Join(
				ensure(ctx, leader, "system", allow, nil),
				setTopology(ctx, leader, primaries, secondaries),
				compareHashes(ctx, leader, "neo4j", primaries+secondaries),
			); err != nil {
				return err
			}
			sent, _ := c.takeWANBytes()
			if log.Printf("primary %d: %d WAN bytes for a database of %d", primaries, sent, commits*size); sent > commits*size/2 {
				return errors.New("a new primary loaded across the WAN")
			}
		}
		return nil
	})
}
