package node_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// Without authentication a transaction has no user and no privileges to consult, and on system it has no graph.
func TestNoProcedureOrListingPanicsWithoutAUser(t *testing.T) {
	if simulated(t, TestNoProcedureOrListingPanicsWithoutAUser) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.NoAuth = true }, "eu")
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE (:N)-[:R]->(:N)", nil)
	c.run(d, "CALL gds.graph.project('neo4j', '*', '*')", nil)
	var statements []string
	for what := range strings.SplitSeq("DATABASES,HOME DATABASE,SERVERS,USERS,CURRENT USER,ROLES WITH USERS,PRIVILEGES,"+
		"USER PRIVILEGES,ALIASES FOR DATABASE,SETTINGS,TRANSACTIONS,FUNCTIONS EXECUTABLE,PROCEDURES EXECUTABLE", ",") {
		statements = append(statements, "SHOW "+what+" YIELD *")
	}
	examples := map[string]string{
		"STRING": "'neo4j'", "ANY": "'neo4j'", "INTEGER": "1", "FLOAT": "1.0", "BOOLEAN": "false", "MAP": "{}", "LIST": "[]",
	}
	for _, row := range c.run(d, `SHOW PROCEDURES YIELD name, argumentDescription AS arguments
		WHERE NOT name =~ '(?i).*(recreate|quarantine|gds.graph.drop).*'
		RETURN name, [a IN arguments WHERE a.default IS NULL | split(a.type, '<')[0]]`, nil) {
		var plausible, nulls []string
		for _, kind := range row[1].([]any) {
			plausible, nulls = append(plausible, cmp.Or(examples[kind.(string)], "null")), append(nulls, "null")
		}
		for _, arguments := range [][]string{plausible, nulls} {
			statements = append(statements, fmt.Sprintf("CALL %s(%s)", row[0], strings.Join(arguments, ", ")))
		}
	}
	succeeded := 0
	for _, database := range []string{"neo4j", "system"} {
		for _, statement := range statements {
			switch code := c.code(d, neo4j.SessionConfig{DatabaseName: database}, statement); {
			case code == "":
				succeeded++
			case !strings.HasPrefix(code, "Neo.") || strings.Contains(code, "UnknownError"):
				t.Errorf("%s on %s: %s", statement, database, code)
			}
		}
	}
	if succeeded < 100 {
		t.Errorf("only %d of %d statements ran", succeeded, 2*len(statements))
	}
}
