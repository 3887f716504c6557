package demo

import (
	"context"
	_ "embed"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

//go:embed sample.cypher
var sampleGraph string

// The traffic updates the graph in place, so a demo can run for days without growing.
const (
	sampleWrite = "MATCH (s:Ship {name: $ship}) SET s.miles = s.miles + $miles, s.reportedFrom = $region"
	sampleRead  = "MATCH (:Ship {name: $ship})-[:BASED_IN]->()-[:ROUTE*1..3]->(p:Port) RETURN p.name"
	shipIndex   = "CREATE INDEX ship_name IF NOT EXISTS FOR (s:Ship) ON (s.name)" // without it all updates conflict
)

var ships = []string{"Meridian", "Equator", "Zenith", "Azimuth", "Tropic", "Sextant"}

// startSample loads the sample graph and starts one client per region. The clients run until stop is called.
func startSample(ctx context.Context, l Layout, password string) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	var clients sync.WaitGroup
	var drivers []neo4j.DriverWithContext
	stop = func() {
		cancel()
		clients.Wait()
		for _, d := range drivers {
			_ = d.Close(context.Background()) // the servers stop next
		}
	}
	for _, s := range l.Servers() {
		if s.Mode != "PRIMARY" {
			continue
		}
		// A direct connection, so that each region's commits start in that region.
		d, err := neo4j.NewDriverWithContext("bolt://"+s.Bolt, neo4j.BasicAuth("neo4j", password, ""))
		if err != nil {
			stop()
			return nil, fmt.Errorf("connect to %s: %w", s.Name, err)
		}
		drivers = append(drivers, d)
	}
	for _, statement := range []string{shipIndex, sampleGraph} {
		if _, err := neo4j.ExecuteQuery(ctx, drivers[0], statement, nil, neo4j.EagerResultTransformer); err != nil {
			stop()
			return nil, fmt.Errorf("load the sample graph: %w", err)
		}
	}
	for i, d := range drivers {
		clients.Go(func() { sendTraffic(ctx, d, l.Regions[i], ships[i%len(ships)]) })
	}
	return stop, nil
}

// sendTraffic writes and reads about once a second. It ignores errors: killing servers is part of the demo.
func sendTraffic(ctx context.Context, d neo4j.DriverWithContext, region, ship string) {
	run := func(mode neo4j.AccessMode, statement string) {
		session := d.NewSession(ctx, neo4j.SessionConfig{AccessMode: mode})
		_, _ = session.Run(ctx, statement, map[string]any{"ship": ship, "region": region, "miles": 1 + rand.IntN(20)})
		_ = session.Close(ctx)
	}
	for {
		run(neo4j.AccessModeWrite, sampleWrite)
		run(neo4j.AccessModeRead, sampleRead)
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second/2 + rand.N(time.Second)):
		}
	}
}
