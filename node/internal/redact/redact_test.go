package redact

import (
	"cmp"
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
		if got, secret := Statement(text, nil); !secret || strings.Contains(got, "xyzzy") {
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
	if got, secret := Statement(text, nil); secret || got != text {
		t.Errorf("shown as %s", got)
	}
}

func TestURLsAndHeadersAreHiddenWhateverTheirNames(t *testing.T) {
	const fetch = "CALL apoc.load.jsonParams('http://h/', $h, null)"
	headers := graph.NewMap(1)
	headers.Put("X-Anything", graph.String("xyzzy"))
	for text, given := range map[string]string{
		fetch: "",
		"WITH {X: 'xyzzy'} AS h CALL `apoc`./**/load.jsonParams('http://h/', h, null) YIELD value RETURN 1": "",
		"WITH {X: 'xyzzy'} AS h CALL apoc.load.jsonParams('http://h/', h, null) YIELD":                      "",
		"CALL apoc.load.xml('http://h/', '/', {headers: $h}) YIELD value RETURN '":                          "",
		"CALL apoc.periodic.submit('j', \"" + fetch + "\", {params: {h: $h}})":                              "",
		"CALL apoc.periodic.submit('j', $p, {params: {h: $h}})":                                             fetch,
		"LOAD CSV FROM 'https://h/f?x=' + $h.k AS r RETURN r":                                               "",
		"LOAD CSV WITH HEADERS FROM $p AS r RETURN $h":                                                      "u:xyzzy@h/f",
		"CALL dbms.setConfigValue($p, 'xyzzy') WITH $h AS h RETURN h":                                       "a.system_password",
	} {
		params := graph.NewMap(2)
		params.Put("p", graph.String(given))
		params.Put("h", graph.MapOf(headers))
		if got, secret := Statement(text, params); !secret || strings.Contains(got, "xyzzy") {
			t.Errorf("%s is shown as %s, and its parameters are withheld: %v", text, got, secret)
		}
	}
	for text, want := range map[string]string{
		"CREATE (:Feed {at: 'https://h/f?x=xyzzy', n: 1})":              "CREATE (:Feed {at: 'https://h/f?******', n: 1})",
		"LOAD CSV WITH HEADERS FROM 'https://h/a.csv' AS r RETURN r, 1": "",
		"CALL apoc.load.json('file:///a.json', '$.a')":                  "",
		"CALL dbms.setConfigValue('db.transaction.timeout', '1s')":      "",
	} {
		if got, secret := Statement(text, nil); secret || got != cmp.Or(want, text) {
			t.Errorf("%s is shown as %s", text, got)
		}
	}
}

func FuzzStatement(f *testing.F) {
	f.Add("CALL apoc.load.jsonParams('http://u:p@h/?a', {a: 1}, null)")
	f.Add("LOAD CSV FROM")
	f.Fuzz(func(t *testing.T, text string) {
		if got, _ := Statement("RETURN 'http://h/?k=xyzzy' "+strings.ReplaceAll(text, "xyzzy", ""), nil); strings.Contains(got, "=xyzzy") {
			t.Errorf("shown as %s", got)
		}
	})
}
