package apoc

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the generated part of docs/apoc.md")

// absent says why names of APOC core are not built in.
var absent = []struct{ patterns, why string }{
	{"export.arrow.* load.arrow*", "[Export](export.md) to Cypher, CSV, JSON or GraphML."},
	{"spatial.*eocode*", "They call outside services. Use `apoc.load.json` with the service's URL."},
	{"log.stream", "Statements cannot read the server's [logs](logs.md)."},
	{"example.movies", "The data set is not shipped. Run its Cypher script with `graticule shell -f`."},
}

// core returns the procedures and functions of APOC core.
func core(t *testing.T) (all []entry) {
	t.Helper()
	text, err := os.ReadFile("testdata/core.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if kind, signature, _ := strings.Cut(strings.TrimSpace(line), " "); kind != "#" {
			all = append(all, entry{kind: kind, name: signature[:strings.IndexByte(signature, '(')], signature: signature})
		}
	}
	return all
}

// ofCore returns the built-in names that are not those of APOC Extended.
func ofCore() []entry {
	return slices.DeleteFunc(catalog(), func(e entry) bool { return strings.HasPrefix(e.name, "apoc.log.") })
}

func find(all []entry, e entry) int {
	return slices.IndexFunc(all, func(x entry) bool { return x.kind == e.kind && x.name == e.name })
}

func TestSignaturesAreAPOCs(t *testing.T) {
	// These take more than APOC's.
	wider := strings.NewReplacer("file =  :: STRING", "file :: STRING", "jsonArray(url :: ANY", "jsonArray(url :: STRING")
	theirs := core(t)
	for _, e := range ofCore() {
		if at := find(theirs, e); at < 0 {
			t.Errorf("APOC has no %s %s", e.kind, e.name)
		} else if wider.Replace(e.signature) != wider.Replace(theirs[at].signature) {
			t.Errorf(" got %s\nwant %s", e.signature, theirs[at].signature)
		}
	}
}

func TestPage(t *testing.T) {
	const page, mark = "../../docs/apoc.md", "-update -->\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	written, _, _ := strings.Cut(string(text), mark)
	want := written + mark + absentSection(t) + optionsSection()
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(text) != want {
		t.Error("docs/apoc.md is out of date: run go test ./cypher/apoc -run Page -update")
	}
}

func absentSection(t *testing.T) string {
	ours, theirs := ofCore(), core(t)
	left := slices.DeleteFunc(slices.Clone(theirs), func(e entry) bool { return find(ours, e) >= 0 })
	section := fmt.Sprintf("\n## Absent\n\n%d of APOC core's %d procedures and functions are built in. These are not:\n\n"+
		"| Names | Why, and what to use |\n|---|---|\n", len(ours), len(theirs))
	for _, group := range absent {
		var names []string
		left = slices.DeleteFunc(left, func(e entry) bool {
			covered := optionGroup{patterns: group.patterns}.covers(e.name)
			if covered {
				names = append(names, "`"+e.name+"`")
			}
			return covered
		})
		if names == nil {
			t.Errorf("%s is no longer absent: remove it from the list", group.patterns)
		}
		section += "| " + strings.Join(names, ", ") + " | " + group.why + " |\n"
	}
	for _, e := range left {
		t.Errorf("%s is absent without a reason", e.name)
	}
	return section
}

func optionsSection() string {
	var refused, hints string
	for _, g := range optionGroups {
		for _, o := range g.options {
			row := fmt.Sprintf("| `apoc.%s` | `%s` | %s |\n", strings.ReplaceAll(g.patterns, " ", "`, `apoc."), o.name, o.note)
			if o.refuses != nil {
				refused += row
			} else if o.note != "" {
				hints += row
			}
		}
	}
	const head = "\n\n| Of | Option | Why |\n|---|---|---|\n"
	return "\n## Options\n\nEvery option that APOC reads works, unless it is listed here. A value of the wrong type is an error. " +
		"As in APOC, other\nkeys are ignored.\n\nThese are refused by name, as are the `pathOptions` `AS_PATH_LIST` and `REQUIRE_PROPERTIES`:" +
		head + refused + "\nThese only tell APOC how to save work. They are accepted, and the result is the complete one:" + head + hints
}
