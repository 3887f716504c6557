package guard

import (
	"strings"
	"testing"

	"graticule/catalog/privilege"
)

func TestDenyAllGraphPrivilegesHidesElements(t *testing.T) {
	got, err := run(newWorld(t), rights(deny("graph_actions", "graph", "NODE(*)")), "MATCH (n) RETURN labels(n)")
	if err != nil || len(got) > 0 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestTheSchemaCreatesNoDeniedNames(t *testing.T) {
	w := newWorld(t)
	r := rights(append(privilege.OfBuiltIn(privilege.Architect), deny("token", "database", "database"))...)
	for _, query := range []string{
		"CREATE INDEX FOR (n:New) ON n.name",
		"CREATE INDEX FOR ()-[r:NEW]-() ON r.name",
		"CREATE CONSTRAINT FOR (n:Car) REQUIRE n.new IS UNIQUE",
		"CYPHER 25 ALTER CURRENT GRAPH TYPE SET { (:Car => :New) }",
	} {
		if _, err := run(w, r, query); err == nil || !strings.Contains(err.Error(), "Creating new") {
			t.Errorf("%s: %v", query, err)
		}
	}
	if _, err := run(w, r, "CREATE INDEX FOR (n:Car) ON n.name"); err != nil {
		t.Error(err)
	}
}

// SHOW is authorized for the client's statement only, so a procedure must not run one.
func TestProceduresRunNoShow(t *testing.T) {
	_, err := run(newWorld(t), nil, "CALL apoc.cypher.run('CYPHER 25 SHOW INDEXES YIELD name WITH name RETURN name', {})")
	if err == nil || !strings.Contains(err.Error(), "not commands") {
		t.Errorf("got %v", err)
	}
}
