package rolemap

import (
	"fmt"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "map[]",
		" G1 = a, b ;g2=c; ":                  "map[g1:[a b] g2:[c]]",
		"g=a;g=b":                             "map[g:[a b]]",
		"g=":                                  "map[g:[]]",
		"cn=x,dc=y=a,b":                       "map[cn=x,dc=y:[a b]]",
		`"cn=x;1,dc=y" = a; 'it is' =b;"q"=c`: "map[cn=x;1,dc=y:[a] it is:[b] q:[c]]",
		"a, b=r":                              "map[a:[r] a, b:[r] b:[r]]",
		`"a,b", 'c',d,"e"=r;f=s`:              "map[a,b:[r] c:[r] d:[r] e:[r] f:[s]]",
		`"a",cn=x,dc=y=r`:                     "map[a:[r] cn=x,dc=y:[r]]",
		"cn=a,dc=y,cn=b,dc=y=r":               "map[cn=a,dc=y:[r] cn=a,dc=y,cn=b,dc=y:[r] cn=b,dc=y:[r]]",
		`"a",=r`:                              "error",
		`"a",`:                                "error",
		"g":                                   "error",
		"=a":                                  "error",
		`"g=a`:                                "error",
		`"g" a`:                               "error",
		`"g"=a "h"=b`:                         "error",
	} {
		m, err := Parse(text, strings.ToLower)
		got := fmt.Sprint(m)
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("%q: %s (%v), want %s", text, got, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`"cn=x;1,dc=y" = a,b; g=c`)
	f.Fuzz(func(t *testing.T, text string) {
		m, _ := Parse(text, strings.ToLower)
		for group := range m {
			for _, role := range m.Roles([]string{group}) {
				if role == "" || !strings.Contains(text, role) {
					t.Errorf("role %q", role)
				}
			}
		}
	})
}
