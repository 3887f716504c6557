package apoc_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"graticule/cypher/cyphertest"
	"graticule/graph"
	"graticule/internal/testing/cases"
	"graticule/status"
)

// database is an empty one with an import folder.
type database struct {
	*cyphertest.Database
	t          *testing.T
	parameters *graph.Map
}

func openDatabase(t *testing.T, files map[string]string) database {
	t.Helper()
	d, err := cyphertest.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Close() })
	d.ImportDir, d.Export = t.TempDir(), true
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(d.ImportDir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return database{d, t, &graph.Map{}}
}

// outcome runs statements that " ; " separates, and returns their values or the first error.
func (d database) outcome(script string) string {
	var values []string
	for statement := range strings.SplitSeq(script, " ; ") {
		r, err := d.Run(d.t.Context(), statement, d.parameters)
		if e := status.As(err); e != nil {
			return fmt.Sprintf("error %s: %s", e.Code, e.Message)
		} else if err != nil {
			return "error without a code: " + err.Error()
		}
		for _, v := range slices.Concat(r.Rows...) {
			values = append(values, cases.Text(v))
		}
	}
	return strings.Join(values, " ")
}

func (d database) must(script string) {
	d.t.Helper()
	if got := d.outcome(script); strings.HasPrefix(got, "error") {
		d.t.Fatalf("%s: %s", script, got)
	}
}

// expect compares outcomes. A wanted text that begins with "error" is a list of parts that the error has.
func (d database) expect(wanted [][2]string) {
	d.t.Helper()
	for _, pair := range wanted {
		got, want := d.outcome(pair[0]), pair[1]
		lacks := func(part string) bool { return !strings.Contains(got, part) }
		if got != want && (!strings.HasPrefix(want, "error") || slices.ContainsFunc(strings.Split(want, "…"), lacks)) {
			d.t.Errorf("%.300s\n got %.600s\nwant %s", pair[0], got, want)
		}
	}
}
