package demo

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// Every statement here can be repeated, since a demo with --data runs them at each start.
const (
	createReference = "CREATE DATABASE products IF NOT EXISTS TOPOLOGY $regions PRIMARIES OPTIONS {secondariesPerRegion: 2} WAIT"
	createShard     = "CREATE DATABASE $database IF NOT EXISTS OPTIONS {survive: 'zone', allowedRegions: [$region]} WAIT"
	createAlias     = "CREATE ALIAS $alias IF NOT EXISTS FOR DATABASE $database PROPERTIES {region: $region}"
	productKey      = "CREATE CONSTRAINT product_sku IF NOT EXISTS FOR (p:Product) REQUIRE p.sku IS UNIQUE"
	customerKey     = "CREATE CONSTRAINT customer_id IF NOT EXISTS FOR (c:Customer) REQUIRE c.id IS UNIQUE"
	loadProducts    = `
		WITH ['Compass', 'Sextant', 'Chronometer', 'Chart', 'Barometer', 'Telescope', 'Lantern', 'Logbook'] AS names
		UNWIND range(1, size(names)) AS sku
		MERGE (p:Product {sku: sku}) ON CREATE SET p.name = names[sku - 1], p.price = 15 * sku`
	loadCustomers = `
		UNWIND range(1, 100) AS n
		MERGE (c:Customer {id: $region + '-' + n}) ON CREATE SET c.name = 'Customer ' + n
		FOREACH (sku IN [1 + n % 8, 1 + n * n % 7] |
			MERGE (p:Product {sku: sku})
			MERGE (c)-[b:BOUGHT]->(p) ON CREATE SET b.quantity = 1 + n % 3)`
)

// shardRetry is the pause before a statement is repeated that a cluster refused while it was still forming.
const shardRetry = 250 * time.Millisecond

type statement struct {
	database, text string
	parameters     map[string]any
}

// createShards creates the composite database shop, over customers in each region and products on every server.
func createShards(ctx context.Context, l Layout, password string) error {
	regions := map[string]any{"regions": len(l.Regions)}
	err := runAll(ctx, l.Servers()[0], password, []statement{
		{"system", "CREATE COMPOSITE DATABASE shop IF NOT EXISTS WAIT", nil},
		{"system", createReference, regions},
		{"system", "CREATE ALIAS shop.products IF NOT EXISTS FOR DATABASE products", nil},
		{"products", productKey, nil},
		{"products", loadProducts, nil},
	})
	for i, region := range l.Regions {
		if err != nil {
			break
		}
		database := "customers-" + region
		p := map[string]any{"region": region, "database": database, "alias": "shop." + region}
		err = runAll(ctx, l.Servers()[2*i], password, []statement{
			{"system", createShard, p}, {"system", createAlias, p},
			{database, customerKey, nil}, {database, productKey, nil}, {database, loadCustomers, p},
		})
	}
	if err != nil {
		return fmt.Errorf("create the composite database shop: %w", err)
	}
	return nil
}

func runAll(ctx context.Context, s Server, password string, statements []statement) error {
	d, err := neo4j.NewDriverWithContext("bolt://"+s.Bolt, neo4j.BasicAuth("neo4j", password, ""))
	if err != nil {
		return err
	}
	defer d.Close(ctx)
	deadline := time.Now().Add(readyTimeout)
	for len(statements) > 0 {
		next := statements[0]
		_, err := neo4j.ExecuteQuery(ctx, d, next.text, next.parameters, neo4j.EagerResultTransformer,
			neo4j.ExecuteQueryWithDatabase(next.database))
		switch {
		case err == nil:
			statements = statements[1:]
		case ctx.Err() != nil || time.Now().After(deadline):
			return err
		default:
			time.Sleep(shardRetry)
		}
	}
	return nil
}

func printShardHints(out io.Writer, l Layout) {
	_, _ = fmt.Fprintf(out, `
The composite database shop joins products, which every server has, and the customers of each region. Try on it:
  USE shop.`+"`%s`"+` MATCH (c:Customer) RETURN c.id LIMIT 3
  UNWIND graph.names() AS g CALL { USE graph.byName(g) MATCH (n) RETURN count(n) AS nodes } RETURN g, nodes
`, l.Regions[0])
}
