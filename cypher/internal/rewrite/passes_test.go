package rewrite

import (
	"slices"
	"testing"

	"github.com/cockroachdb/datadriven"

	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/cypher/parser"
)

var library = logical.Library{Functions: fn.Builtins(), Procedure: func(name string) logical.Procedure {
	return logical.Procedure{Writes: name == "test.write" || name == "test.commit", Commits: name == "test.commit"}
}}

// TestPasses runs the files of testdata. The command of a case lists the passes to run, or is "eager" or "all". Its
// result is the plan before the last of them and after it. Run with -rewrite to accept new results.
func TestPasses(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			parsed, err := parser.Parse(d.Input, parser.Config{Version: 25})
			if err != nil {
				t.Fatal(err)
			}
			names := []string{d.Cmd}
			for _, arg := range d.CmdArgs {
				names = append(names, arg.Key)
			}
			only := func(names []string) Options {
				return Options{Without: slices.DeleteFunc(Optional(), func(name string) bool {
					return slices.Contains(names, name) || slices.Contains(names, "all")
				})}
			}
			built := logical.Build(parsed.Query, d.Input, library)
			original := built.String()
			before, after := original, Run(built, only(names)).String()
			if len(names) > 1 {
				before = Run(built, only(names[:len(names)-1])).String()
			}
			if built.String() != original {
				t.Errorf("%s: a pass has changed its input", d.Pos)
			}
			if after == before {
				return "unchanged"
			}
			return before + "=>\n" + after
		})
	})
}
