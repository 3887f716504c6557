package csvgraph

import (
	"strings"
	"testing"

	"graticule/graph"
)

func FuzzRead(f *testing.F) {
	f.Add("id:ID(P){id-type:int},a:b:int[],p:point{crs:wgs-84},:LABEL\n1,1;2,\"{x:1,y:2}\",A;;B\n")
	f.Add("a,a\n\"1\n2\",3")
	f.Fuzz(func(t *testing.T, text string) {
		keys := map[string]bool{}
		g := Group{Options: &Options{Delimiter: ',', ArrayDelimiter: ";", Quote: '"', Key: func(name string) graph.KeyID {
			if keys[name] {
				t.Errorf("the key %q is used twice", name)
			}
			keys[name] = true
			return graph.KeyID(len(keys))
		}}}
		err := g.Read("a.csv", strings.NewReader(text), func(r *Record) error {
			for _, p := range r.Properties {
				if !graph.Storable(p.Value) || p.Value.IsNull() {
					t.Errorf("line %d has a value that cannot be stored", r.Line)
				}
			}
			return nil
		})
		if err != nil && !strings.HasPrefix(err.Error(), "a.csv: ") {
			t.Errorf("%v does not name the file", err)
		}
	})
}
