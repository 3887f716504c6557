package redact

import (
	"strings"
	"testing"

	"graticule/cypher/fn"
	"graticule/graph"
)

func TestSecretsAreHidden(t *testing.T) {
	for _, text := range []string{
		"/* it's */ CREATE USER a SET PASSWORD 'xyzzy'",
		"CREATE USER `o'neil` SET PASSWORD \"xyzzy\" // was xyzzy",
		"CREATE USER a SET PASSWORD 'it's xyzzy'",
		"CREATE USER a SET PASSWORD `xyzzy`",
		"CREATE USER a SET PASWORD 'xyzzy'",
		"ALTER CURRENT USER SET PASSWORD FROM 'xyzzy' TO 'xyzzy",
		"CREATE ALIAS a FOR DATABASE b AT 'neo4j+s://h' USER u PASSWORD 'xyzzy'",
		"RETURN 'xyzzy' AS password,",
		"CYPHER 25 RETURN s'xyzzy{1}' AS password",
		"LOAD CSV FROM 'http://u:a/ xyzzy@h/' AS r RETURN r",
		"LOAD CSV FROM 'http://u:' + 'xyzzy' + '@h/' AS r RETURN r",
		"LOAD CSV FROM 'https://xyzzy@h/' AS r RETURN r",
		"LOAD CSV FROM 'https://h/f?a=1&X-Amz-Signature=xyzzy' AS r RETURN r",
		"LOAD CSV FROM http://u:xyzzy@h/",
	} {
		if got, secret := Statement(text); !secret || strings.Contains(got, "xyzzy") {
			t.Errorf("%s is shown as %s", text, got)
		}
		inner, outer := graph.NewMap(3), graph.NewMap(1)
		inner.Put("text", graph.String(text))
		inner.Put("dbPassword", graph.String("xyzzy"))
		inner.Put("name", graph.String("kept"))
		outer.Put("rows", graph.List([]graph.Value{graph.MapOf(inner)}))
		if got := fn.ToText(graph.MapOf(Map(outer))); strings.Contains(got, "xyzzy") || !strings.Contains(got, "kept") {
			t.Errorf("parameters are shown as %s", got)
		}
	}
}

func TestOtherStatementsStay(t *testing.T) {
	const text = "CREATE (user:User {site: 'https://example.org/a', mail: 'a@example.org'}) // it's fine"
	if got, secret := Statement(text); secret || got != text {
		t.Errorf("shown as %s", got)
	}
}
