package cdc

import (
	"bytes"
	"testing"

	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/testing/golden"
)

func TestGoldenFormats(t *testing.T) {
	metadata := graph.NewMap(2)
	metadata.Put("app", graph.String("shop"))
	metadata.Put("nodes", graph.List([]graph.Value{graph.NodeRef(1)}))
	described := Description{"neo4j", "ann", "0123456789abcdef", "bolt", "10.0.0.1:5", "10.0.0.2:7687", 1e18, metadata}
	db, at := Database{ID: "d1"}, graphstore.ChangePosition{Index: 300, Seq: 2, Time: 1e18}
	pinned := golden.Check(t, "formats.golden", golden.Bytes{Name: "description", Data: described.Encode()},
		golden.Bytes{Name: "identifier", Data: []byte(db.identifier(at))})
	if d, err := decodeDescription(pinned[0].Data); err != nil || d.Server != "01234567" || !bytes.Equal(d.Encode(), pinned[0].Data) {
		t.Errorf("%+v, %v", d, err)
	}
	if got, err := db.position(string(pinned[1].Data)); got != at || err != nil {
		t.Errorf("%v, %v", got, err)
	}
}

func FuzzIdentifier(f *testing.F) {
	f.Add(Database{}.identifier(graphstore.ChangePosition{Index: 1}))
	f.Fuzz(func(t *testing.T, text string) {
		if id, err := parseIdentifier(text); err == nil && id.String() != text {
			t.Errorf("%q is read as %q", text, id)
		}
	})
}

func FuzzDescription(f *testing.F) {
	f.Add(Description{ExecutingUser: "ann"}.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if d, err := decodeDescription(b); err == nil && d.metadata(&graphstore.ChangeCommit{}, "").AsMap().Len() != 11 {
			t.Errorf("%+v lacks metadata", d)
		}
	})
}
