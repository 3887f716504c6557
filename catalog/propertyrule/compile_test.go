package propertyrule

import (
	"math"
	"strings"
	"testing"
	"time"

	"graticule/catalog/privilege"
	"graticule/cypher/ast"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/status"
)

func compile(command string) (privilege.Privilege, error) {
	stmt, err := parser.Parse(command, parser.Config{Version: 5})
	if err != nil {
		return privilege.Privilege{}, err
	}
	params := graph.NewMap(0)
	params.Put("text", graph.String("it's \\ \\u0027 \"\n"))
	params.Put("list", graph.Strings([]string{"a", "b"}))
	params.Put("null", graph.Null)
	params.Put("nan", graph.Float(math.NaN()))
	params.Put("low", graph.Float(math.Inf(-1)))
	p := privilege.Privilege{Action: "traverse", Resource: "graph", Graph: "*"}
	if cmd, ok := stmt.Command.(*ast.GrantPrivilege); ok && cmd.Rule != nil {
		p.Rule, p.Segment, err = Compile(cmd.Rule, params, time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
	}
	return p, err
}

func grant(pattern string) string { return "GRANT TRAVERSE ON GRAPH * FOR " + pattern + " TO `r`" }

var canonical = map[string]string{
	"(x:B|A|B) WHERE x.p = 1":                              "(n:A|B) WHERE n.p = 1",
	"(x:A WHERE NOT x.p > -1.5)":                           "(n:A) WHERE n.p <= -1.5",
	"(:A {p: true})":                                       "(n:A) WHERE n.p = true",
	"({p: $text})":                                         `(n) WHERE n.p = 'it\'s \\ \\u0027 "\n'`,
	"(n) WHERE NOT (n.p IS NOT NULL)":                      "(n) WHERE n.p IS NULL",
	"(n) WHERE NOT n.p IS NULL":                            "(n) WHERE n.p IS NOT NULL",
	"(n) WHERE NOT n.p IN $list":                           "(n) WHERE NOT n.p IN ['a', 'b']",
	"(n) WHERE n.p IN [1e300, null, date()]":               "(n) WHERE n.p IN [1.0E300, NULL, date('2026-01-02')]",
	"(n) WHERE n.p <> $low":                                "(n) WHERE n.p <> -Infinity",
	"(n) WHERE n.p > -9223372036854775808":                 "(n) WHERE n.p > -9223372036854775808",
	"(n:`a|b)` {`c``d`: duration({days: 1})})":             "(n:`a|b)`) WHERE n.`c``d` = duration('P1D')",
	"(n:`a\\u005Cu0060` {p: time('10:00+01:00')})":         "(n:`a\\u005Cu0060`) WHERE n.p = time('10:00:00+01:00')",
	"({p: point({x: 1, y: 2})})":                           "(n) WHERE n.p = point({x: 1.0, y: 2.0, crs: 'cartesian'})",
	"({p: point({latitude: 1, longitude: 2, height: 3})})": "(n) WHERE n.p = point({x: 2.0, y: 1.0, z: 3.0, crs: 'wgs-84-3d'})",
	"({p: datetime('2020-06-01T10:00[Europe/Paris]')})":    "(n) WHERE n.p = datetime('2020-06-01T10:00:00+02:00[Europe/Paris]')",
	"()-[e:T|S]-() WHERE e.p >= localdatetime()":           "()-[r:S|T]-() WHERE r.p >= localdatetime('2026-01-02T03:04:05')",
	"()<-[e WHERE e.p < 2]-()":                             "()-[r]-() WHERE r.p < 2",
	"()-[:T {p: 'a'}]->()":                                 "()-[r:T]-() WHERE r.p = 'a'",
}

func TestCommandsRoundTrip(t *testing.T) {
	for pattern, want := range canonical {
		p, err := compile(grant(pattern))
		if got := p.Command("r", false); err != nil || got != grant(want) {
			t.Errorf("%s: %s, %v; want %s", pattern, got, err, want)
		} else if again, err := compile(got); err != nil || again != p {
			t.Errorf("%s: %v, %v; want %v", got, again, err, p)
		}
	}
}

func TestErrors(t *testing.T) {
	for pattern, want := range map[string]string{
		"(n) WHERE 1 = n.p": "22NA1", "(n) WHERE n.p < n.q": "22NA1", "({p: 1, q: 2})": "22NA2",
		"(n) WHERE n.p = NaN": "22NA3", "({p: $nan})": "22NA3", "(n) WHERE n.p IN [$nan]": "22NA3",
		"(n) WHERE n.p > null": "22NA4", "(n) WHERE n.p IN $null": "22NA4", "(n) WHERE null = n.p": "22NA5",
		"(n) WHERE n.p = $null": "22NA5", "(n) WHERE n.p <> null": "22NA6", "({p: null})": "22NB0",
		"(n) WHERE n.p = 1 AND n.q = 2": "22NA7", "(n) WHERE n.p = 1 + 2": "22NA7", "(n) WHERE 1 < n.p < 3": "22NA7",
		"(n) WHERE NOT NOT n.p = 1": "22NA7", "(n) WHERE n.p STARTS WITH 'a'": "22NA7", "({})": "22NA7",
		"(n) WHERE n.p = toUpper('a')": "22NA7", "(n) WHERE n.p = date(n.q)": "22NA7", "(n) WHERE n.p.q = 1": "22NA7",
		"(n) WHERE n.p = $list": "22NA7", "(n) WHERE n.p IN $text": "22NA7", "(n) WHERE n.p IN [[1]]": "22NAB",
		"(n) WHERE m.p = 1": "Variable `m` not defined", "(n:A)": "Invalid input 'TO': expected 'WHERE'",
		"(n:A&B {p: 1})": "Invalid input '&'", "({p: date('x')})": "Text cannot be parsed",
	} {
		_, err := compile(grant(pattern))
		e := status.As(err)
		if e == nil || !strings.HasPrefix(e.Message, want) && (e.GQLStatus != "22NA0" || e.Cause.GQLStatus != want) {
			t.Errorf("%s: %v, want %s", pattern, err, want)
		}
	}
	const want = "SET PROPERTY is not supported for property value access rules."
	if _, err := compile("GRANT SET PROPERTY {a} ON GRAPH * FOR ({p: 1}) TO r"); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("a write privilege: %v", err)
	}
}

func FuzzRoundTrip(f *testing.F) {
	for pattern := range canonical {
		f.Add(pattern)
	}
	f.Fuzz(func(t *testing.T, pattern string) {
		p, err := compile(grant(pattern))
		if err != nil || !p.HasRule() {
			return
		}
		if _, err := PredicateOf(p.Rule); err != nil {
			t.Fatal(err)
		}
		if again, err := compile(p.Command("r", false)); err != nil || again != p {
			t.Fatalf("%v, %v; want %v", again, err, p)
		}
	})
}
