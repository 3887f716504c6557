package node_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// adminStep is a command on system, and its rows as printed by fmt or the GQLSTATUS of its error.
type adminStep struct{ command, want string }

func (c *cluster) administer(d neo4j.DriverWithContext, steps ...adminStep) {
	c.t.Helper()
	for _, step := range steps {
		r, err := neo4j.ExecuteQuery(c.t.Context(), d, step.command, nil, neo4j.EagerResultTransformer,
			neo4j.ExecuteQueryWithDatabase("system"))
		got := ""
		if e, ok := errors.AsType[*neo4j.Neo4jError](err); ok {
			got = e.GqlStatus
		} else if err != nil {
			c.t.Fatalf("%s: %v", step.command, err)
		} else {
			for _, record := range r.Records {
				got += fmt.Sprint(record.Values)
			}
		}
		if got != step.want {
			c.t.Errorf("%s: got %q (%v), want %q", step.command, got, err, step.want)
		}
	}
}

func TestCompositesAreAdministered(t *testing.T) {
	if simulated(t, TestCompositesAreAdministered) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.MaxDatabases = 4 }, "eu")
	admin := c.driver("bolt", c.members[0])
	c.administer(admin, []adminStep{
		{"CREATE DATABASE orders", ""},
		{"CREATE COMPOSITE DATABASE shop TOPOLOGY 1 PRIMARY", "42001"},
		{"CREATE COMPOSITE DATABASE shop OPTIONS {seedURI: 'x'}", "22N04"},
		{"CREATE ALIAS shop.old FOR DATABASE orders", ""},
		{"CREATE COMPOSITE DATABASE shop", "42N87"},
		{"DROP ALIAS shop.old FOR DATABASE", ""},
		{"CREATE COMPOSITE DATABASE Shop OPTIONS {} WAIT", fmt.Sprintf("[%s CaughtUp caught up true]", c.members[0].cfg.Bolt.Listen)},
		{"CREATE COMPOSITE DATABASE shop", "42N11"},
		{"CREATE DATABASE shop", "42N11"},
		{"CREATE DATABASE shop IF NOT EXISTS", ""},
		{"CREATE ALIAS shop FOR DATABASE orders", "42N11"},
		{"CREATE DATABASE shop.eu", "42N87"},
		{"CREATE COMPOSITE DATABASE shop.eu", "42N87"},
		{"CREATE ALIAS mall FOR DATABASE shop", "42NA6"},
		{"CREATE ALIAS shop.eu FOR DATABASE orders PROPERTIES {region: 'eu'}", ""},
		{"CREATE ALIAS `shop`.`2026 archive` FOR DATABASE neo4j", ""},
		{"CREATE ALIAS `shop.` FOR DATABASE neo4j", "22N05"},
		{"ALTER ALIAS shop.eu SET DATABASE TARGET shop", "42NA6"},
		{"ALTER ALIAS shop.eu SET DATABASE PROPERTIES {region: 'eu-west'}", ""},
		{"SHOW ALIAS shop.eu FOR DATABASE YIELD name, composite, database, properties", "[shop.eu shop orders map[region:eu-west]]"},
		{"SHOW DATABASE shop YIELD type, access, role, writer, constituents, store, options",
			"[composite read-only <nil> false [shop.2026 archive shop.eu] <nil> <nil>]"},
		{"SHOW DATABASE orders YIELD aliases, constituents", "[[shop.eu] []]"},
		{"SHOW SERVERS YIELD hosting, requestedHosting RETURN 'shop' IN hosting, 'shop' IN requestedHosting", "[true false]"},
		{"ALTER DATABASE shop SET ACCESS READ ONLY", "42N90"},
		{"ALTER DATABASE shop SET DEFAULT LANGUAGE CYPHER 25", ""},
		{"STOP DATABASE shop", ""},
		{"SHOW DATABASE shop YIELD currentStatus, defaultLanguage", "[offline CYPHER 25]"},
		{"START DATABASE shop", ""},
		{"CREATE COMPOSITE DATABASE fourth", ""},
		{"CREATE DATABASE fifth", "51N55"},
		{"CREATE OR REPLACE DATABASE fourth", ""},
		{"SHOW DATABASE fourth YIELD type", "[standard]"},
		{"DROP COMPOSITE DATABASE fourth", "42N00"},
		{"CREATE OR REPLACE COMPOSITE DATABASE fourth", ""},
		{"SHOW DATABASE fourth YIELD type", "[composite]"},
		{"CREATE OR REPLACE COMPOSITE DATABASE orders", "42N82"},
		{"CREATE OR REPLACE COMPOSITE DATABASE shop", "42N82"},
		{"DROP DATABASE shop", "42N82"},
		{"DROP DATABASE orders", "42N82"},
		{"CREATE USER ann SET PASSWORD 'composite' CHANGE NOT REQUIRED SET HOME DATABASE shop", ""},
		{"CREATE ROLE shopper", ""},
		{"GRANT ROLE shopper TO ann", ""},
		{"GRANT ACCESS ON DATABASE orders TO shopper", ""},
		{"GRANT CREATE DATABASE ON DBMS TO shopper", ""},
		{"GRANT DROP DATABASE ON DBMS TO shopper", ""},
	}...)
	ann := c.as("bolt", c.members[0], "ann", "composite")
	c.administer(ann, []adminStep{
		{"SHOW HOME DATABASE YIELD name, constituents", "[shop [shop.eu]]"},
		{"SHOW DATABASES YIELD name", "[orders][shop][system]"},
		{"DROP DATABASE fourth", "42NFF"},
		{"CREATE OR REPLACE DATABASE fourth", "42NFF"},
		{"CREATE COMPOSITE DATABASE mine", "42NFF"},
		{"STOP DATABASE shop", "42NFF"},
		{"ALTER DATABASE shop SET DEFAULT LANGUAGE CYPHER 5", "42NFF"},
	}...)
	c.administer(admin, adminStep{"GRANT ALTER COMPOSITE DATABASE ON DBMS TO shopper", ""},
		adminStep{"GRANT DROP COMPOSITE DATABASE ON DBMS TO shopper", ""})
	c.administer(ann, []adminStep{
		{"ALTER DATABASE shop SET DEFAULT LANGUAGE CYPHER 5", ""},
		{"DROP DATABASE fourth", ""},
		{"DROP COMPOSITE DATABASE shop CASCADE ALIASES", "42NFF"},
	}...)
	c.administer(admin, []adminStep{
		{"CALL dbms.setDefaultDatabase('shop')", "[Default database set to shop]"},
		{"SHOW DEFAULT DATABASE YIELD name", "[shop]"},
		{"DROP COMPOSITE DATABASE shop CASCADE ALIASES", ""},
		{"DROP COMPOSITE DATABASE shop IF EXISTS", ""},
		{"SHOW ALIASES FOR DATABASE", ""},
		{"SHOW DATABASES YIELD name", "[neo4j][orders][system]"},
	}...)
}
