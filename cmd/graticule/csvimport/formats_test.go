package csvimport

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
)

func zipped(t *testing.T, name, text string) string {
	t.Helper()
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	w, err := archive.Create(name)
	if err == nil {
		_, err = io.WriteString(w, text)
	}
	if err := errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// importText imports nodes and, unless they are "", relationships of type R.
func importText(t *testing.T, nodes, rels, flags string) (to, out string, err error) {
	t.Helper()
	if rels != "" {
		flags += " --relationships=R=DIR/r.csv"
	}
	return run(t, files(t, map[string]string{"n.csv": nodes, "r.csv": rels}), strings.Fields("--nodes=DIR/n.csv "+flags)...)
}

func TestFormats(t *testing.T) {
	for _, c := range []struct{ nodes, rels, flags, want string }{
		{"a,b\n" + `"D:\x\","p\\q\""r"`, "", "", `[{a: 'D:\\x\\', b: 'p\\\\q\\"r'}]`},
		{"a\n" + `"p\"q"`, "", "--legacy-style-quoting true", `[{a: 'p"q'}]`},
		{":ID,a\n1,\"Main St\nSalem, OR\"", "", "", `[{a: 'Main St\nSalem, OR'}]`},
		{":ID,a\n1,\"x\n2,y\"", "", "--multiline-fields=true", `[{a: 'x\n2,y'}]`},
		{":ID,a\n1,\"x\n2,y\"", "", "--multiline-fields-format=v2 --multiline-fields DIR/n.*", `[{a: 'x\n2,y'}]`},
		{zipped(t, "x.csv", "a\n1\n2"), "", "", `[{a: '1'}, {a: '2'}]`},
		{"a\tb:int[]\nx\t1|2", "", `--delimiter=\9 --array-delimiter=U+007C`, `[{a: 'x', b: [1, 2]}]`},
		{"a,b:int,c:string[],d:date,e:boolean,f\n" + `"","","","","","x"`, "", "", `[{a: '', f: 'x'}]`},
		{"a:ID(P),b:ID(P)\nk,1", ":START_ID(P),:END_ID(P)\nk1,k1", "", `[{a: 'k', b: '1'}]`},
		{"a:ID\n007", ":START_ID,:END_ID\n7,07", "--id-type=INTEGER", `[{a: 7}]`},
		{"a:ID\n007\n7", "", "", `[{a: '007'}, {a: '7'}]`},
		{"og:url:string,b:int,c:double\nx,3000000000,1f", "", "", "[{`og:url`: 'x', b: 3000000000, c: 1.0}]"},
		{"a:ID,b,\n,x,,\n,,\n  \n2,y", "", "", `[{b: 'x'}, {a: '2', b: 'y'}]`},
		{"a\n'p,''q'", "", "--quote=' --overwrite-destination --verbose --threads 2", `[{a: "p,'q"}]`},
		{"a\n\xe9\x80", "", "--input-encoding=cp1252", `[{a: 'é€'}]`},
		{"\ufeffa\né", "", "--input-encoding=ISO-8859-1", `[{a: 'é'}]`},
		{"a:ID,b,c:string[]\n 1 , \" x,\" , p ; q", ":START_ID,:END_ID\n1, 1", "--trim-strings", `[{a: '1', b: ' x,', c: ['p', 'q']}]`},
		{"a:ID\n1\na:ID\n2", "", "--auto-skip-subsequent-headers", `[{a: '1'}, {a: '2'}]`},
		{"a:point\n\"point({X:1, y:2, srid:4326})\"", "", "", `[{a: point({longitude: 1, latitude: 2})}]`},
	} {
		to, _, err := importText(t, c.nodes, c.rels, c.flags)
		if err != nil {
			t.Errorf("%q %s: %v", c.nodes, c.flags, err)
			continue
		}
		got := rows(t, open(t, to), "MATCH (n) WITH collect(properties(n)) AS all WHERE all <> "+c.want+" RETURN all")
		if got != "" {
			t.Errorf("%q %s: got %s, want %s", c.nodes, c.flags, got, c.want)
		}
	}
}

func TestMisreadsAreRefused(t *testing.T) {
	for _, c := range []struct{ nodes, rels, flags, want string }{
		{":ID,a\n1,\"a \"b\" c\"", "", "", `n.csv: line 2: .*after its closing quote`},
		{"a\n" + `"p\"q"`, "", "", "--legacy-style-quoting"},
		{":ID,a\n1,\"x\n2,y\n3,z\"\n", "", "", "line 2: .*line 4.*--multiline-fields"},
		{":ID,a\n1,\"x\ny\"", "", "--multiline-fields=false", "--multiline-fields"},
		{"a,b,a\n", "", "", "duplicate header: columns 1 and 3"},
		{"a:ID,a:long\n", "", "", "duplicate header"},
		{"a:ID;b;c:int\n", "", "", "line 1: .*';'.*--delimiter"},
		{`"a";"b"`, "", "", "--delimiter"},
		{"a:ID b:int\n", "", "", "--delimiter"},
		{"a:ID,b\n1\tx", "", "", "line 2: .*--delimiter"},
		{"People,\na:ID,b\n", "", "", "n.csv.*has no :ID, but line 2"},
		{"Date: 1 May\n\na:ID,b\n", "", "", "has no :ID, but line 3"},
		{"a\n1", ":START_ID,:END_ID\n1,1", "", "header with :ID"},
		{":ID\n1", "Links\n:START_ID,:END_ID", "", "r.csv.*title"},
		{":START_ID,:END_ID", "", "", "given as nodes"},
		{"a:ID\n1\na:ID", "", "", "line 3: .*--auto-skip-subsequent-headers"},
		{"a\nx\n\xe9", "", "", "line 3: .*--input-encoding"},
		{"a\x00\n\x00", "", "", "--input-encoding"},
		{"\xfd7zXZ\x00", "", "", "xz"},
		{zipped(t, "xl/workbook.xml", ""), "", "", "Excel"},
		{"a", "", "--array-delimiter=U+XY", "no character"},
	} {
		if _, _, err := importText(t, c.nodes, c.rels, c.flags); err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()) {
			t.Errorf("%q %s: %v, want %s", c.nodes, c.flags, err, c.want)
		}
	}
}

func TestCommandLinesOfNeo4jAdmin(t *testing.T) {
	t.Chdir(files(t, map[string]string{
		"h.csv": "a:ID", "p2.csv": "2", "p10.csv": "10", "more.csv": "a:ID\n2\n3",
		"args":       "# flags\n--schema='the schema'\n--report-file report",
		"the schema": "CREATE CONSTRAINT one FOR (n:A) REQUIRE n.a IS UNIQUE;",
	}))
	for database, words := range map[string]string{"neo4j": "", "shop": " shop"} {
		var out bytes.Buffer
		to, c := t.TempDir(), DatabaseCommand()
		c.SetOut(&out)
		c.SetErr(&out)
		c.SetArgs(append(strings.Fields(`import full @args --skip-duplicate-nodes true --nodes A=h.csv,p\d{1,2}.csv more.csv`+words),
			"--to-path", to))
		if err := c.Execute(); err != nil || !strings.Contains(out.String(), "`"+database+"`") {
			t.Fatal(err, &out)
		}
		d := open(t, to)
		got := rows(t, d, "MATCH (n) RETURN n.a") + rows(t, d, "SHOW CONSTRAINTS YIELD name")
		if got != `String("2") String("10") String("3")String("one")` {
			t.Error(got)
		}
		if report, err := readText("report"); !strings.HasPrefix(report, "more.csv, line 2") {
			t.Errorf("the report is %q (%v)", report, err)
		}
	}
}
