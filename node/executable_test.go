package node_test

import (
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

func TestShowExecutableFollowsPrivileges(t *testing.T) {
	c := startCluster(t, "eu")
	d := c.driver("neo4j", c.members[0])
	for _, command := range []string{
		"CREATE USER ada SET PASSWORD 'long enough' CHANGE NOT REQUIRED", "CREATE ROLE limited AS COPY OF reader",
		"DENY EXECUTE PROCEDURE db.labels ON DBMS TO limited", "DENY EXECUTE FUNCTION apoc.coll.* ON DBMS TO limited",
		"GRANT ROLE limited TO ada",
	} {
		c.run(d, command, nil, neo4j.ExecuteQueryWithDatabase("system"))
	}
	admin, ada := analyst{t: t, driver: d}, analyst{t, d, neo4j.SessionConfig{ImpersonatedUser: "ada"}}
	const procedures = " YIELD name WHERE name IN ['db.labels', 'db.propertyKeys'] RETURN collect(name)"
	const functions = " YIELD name WHERE name IN ['abs', 'apoc.coll.sum'] RETURN collect(name)"
	ada.expect("SHOW PROCEDURES"+procedures, "[[[db.labels db.propertyKeys]]]")
	ada.expect("SHOW PROCEDURES EXECUTABLE"+procedures, "[[[db.propertyKeys]]]")
	ada.expect("SHOW FUNCTIONS EXECUTABLE BY CURRENT USER"+functions, "[[[abs]]]")
	ada.expect("SHOW PROCEDURES EXECUTABLE BY neo4j"+procedures, "Forbidden")
	admin.expect("SHOW PROCEDURES EXECUTABLE"+procedures, "[[[db.labels db.propertyKeys]]]")
	admin.expect("SHOW PROCEDURES EXECUTABLE BY ada"+procedures, "[[[db.propertyKeys]]]")
	admin.expect("SHOW PROCEDURES EXECUTABLE BY nobody"+procedures, "[[[]]]")
	admin.expect("SHOW FUNCTIONS EXECUTABLE BY ada"+functions, "[[[abs]]]")

	const roles = "SHOW PROCEDURES YIELD name, rolesExecution AS r WHERE name = 'db.labels' "
	admin.expect(roles+"RETURN 'PUBLIC' IN r, 'limited' IN r", "[[true false]]")
	ada.expect(roles+"RETURN r IS NULL", "[[true]]")
}
