package graphstore

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"

	"graticule/graph"
)

func unpackStore(t *testing.T, name string) (dir string) {
	dir, file := t.TempDir(), must[*os.File](t)(os.Open(name))
	defer func() { noError(t, file.Close()) }()
	archive := tar.NewReader(must[*gzip.Reader](t)(gzip.NewReader(file)))
	for header, err := archive.Next(); err != io.EOF; header, err = archive.Next() {
		noError(t, err)
		noError(t, os.WriteFile(filepath.Join(dir, header.Name), must[[]byte](t)(io.ReadAll(archive)), 0o644))
	}
	return dir
}

// The store was written by release 0.2.0. Of its 1,200 nodes, three have an emoji in the full-text index `t`, and 300
// the same vector in the index `equal`.
func TestSearchIndexesOfAnOldStoreAreRepaired(t *testing.T) {
	dir := unpackStore(t, "testdata/store-0.2.0.tar.gz")
	for _, first := range []bool{true, false} {
		s, ids := must[*Store](t)(Open(Config{Dir: dir})), map[string]graph.IndexID{}
		for id, x := range s.state.Load().indexes {
			if ids[x.def.Name] = id; x.body == nil && (!first || x.def.Name == "distinct") {
				t.Errorf("the index %s is built anew for no reason", x.def.Name)
			}
		}
		tx := must[*Tx](t)(s.Begin(t.Context(), TxConfig{}))
		if hits := must[[]graph.Hit](t)(tx.SearchText(t.Context(), ids["t"], "😀", graph.TextSearch{Limit: -1})); len(hits) != 3 {
			t.Errorf("found %d of 3 texts", len(hits))
		}
		hits := must[[]graph.Hit](t)(tx.SearchVector(t.Context(), ids["equal"], []float32{17, 17}, 300))
		if len(hits) != 300 || hits[299].Score != 1 {
			t.Errorf("%d hits do not have all equal vectors", len(hits))
		}
		if hits = must[[]graph.Hit](t)(tx.SearchVector(t.Context(), ids["distinct"], []float32{3, 4}, 1)); hits[0].Score != 1 {
			t.Errorf("the index that was kept gives %v", hits)
		}
		tx.Close()
		noError(t, s.Close())
	}
}
