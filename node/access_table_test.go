package node_test

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
	"graticule/status"
)

// accessRow is a line of a table in testdata/access.
type accessRow struct {
	name    string
	needs   []string // privileges, as GRANT takes them
	event   string   // of the security log, or "-"
	example string
}

func readAccessTable(t *testing.T, file string) (rows []accessRow) {
	for line := range strings.Lines(readText(t, filepath.Join("testdata", "access", file))) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		cells := regexp.MustCompile(`\s*\|\s*`).Split(line+"|", -1)
		if len(cells) < 4 {
			t.Fatalf("%s: want NAME | PRIVILEGES | EVENT, got %q", file, line)
		}
		row := accessRow{name: cells[0], event: cells[2], example: cells[3]}
		if cells[1] != "-" {
			row.needs = strings.Split(cells[1], ", ")
		}
		rows = append(rows, row)
	}
	return rows
}

func readText(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// wantListed compares a table with what the server has. advice gives the line to add for a name.
func wantListed(t *testing.T, file string, rows []accessRow, names []string, advice func(name string) string) {
	for _, name := range names {
		if !slices.ContainsFunc(rows, func(r accessRow) bool { return r.name == name }) {
			t.Errorf("%s is not listed. Add to node/testdata/access/%s, whose first lines explain the columns:\n\t%s\n"+
				"If it hands out stored data that privileges do not filter, it must also ask auth.Grants.MayExport.", name, file, advice(name))
		}
	}
	for _, row := range rows {
		if !slices.Contains(names, row.name) {
			t.Errorf("%s does not exist. Remove its line from node/testdata/access/%s.", row.name, file)
		}
	}
}

// accessProbe tries things as a user with chosen privileges, each in a trace by which its lines are found in the log.
type accessProbe struct {
	*signOn
	user     neo4j.DriverWithContext
	holds    []string
	attempts []loggedAttempt
}

type loggedAttempt struct {
	what, trace, event string
	refused            bool
}

func (p *accessProbe) hold(privileges []string) {
	if slices.Equal(p.holds, privileges) {
		return
	}
	tx := p.begin(p.admin)
	for _, change := range []struct {
		format string
		list   []string
	}{{"REVOKE %s FROM probe_role", p.holds}, {"GRANT %s TO probe_role", privileges}} {
		for _, privilege := range change.list {
			if !strings.Contains(privilege, " ON ") {
				privilege += " ON DBMS"
			}
			if _, err := p.in(tx, fmt.Sprintf(change.format, privilege)); err != nil {
				p.t.Fatalf("%s: %v", privilege, err)
			}
		}
	}
	if err := tx.Commit(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
	p.holds = privileges
}

// attempt runs try, which reports whether it was refused.
func (p *accessProbe) attempt(row accessRow, holds []string, wantRefused bool, try func(trace string) bool) {
	p.hold(holds)
	a := loggedAttempt{fmt.Sprintf("%s with %q", row.name, holds), fmt.Sprintf("%032x", len(p.attempts)+1), row.event, wantRefused}
	if refused := try(a.trace); refused != wantRefused {
		p.t.Errorf("%s: refused is %v, but node/testdata/access says that it needs %q", a.what, refused, row.needs)
	}
	p.attempts = append(p.attempts, a)
}

// needsExactly tries a row without each of its privileges, and then with all.
func (p *accessProbe) needsExactly(row accessRow, try func(trace string) bool) {
	for i := range row.needs {
		p.attempt(row, slices.Delete(slices.Clone(row.needs), i, i+1), true, try)
	}
	p.attempt(row, row.needs, false, try)
}

func (p *accessProbe) statement(text string, params map[string]any) func(string) bool {
	return func(trace string) bool {
		session := p.user.NewSession(p.t.Context(), neo4j.SessionConfig{})
		defer func() { _ = session.Close(p.t.Context()) }()
		result, err := session.Run(p.t.Context(), text, params, inTrace(trace))
		code := rowsOrCode(neo4j.CollectWithContext(p.t.Context(), result, err))
		if code == status.SyntaxError {
			p.t.Errorf("%s: %v", text, err)
		}
		return code == status.Forbidden
	}
}

func (p *accessProbe) request(request string) func(string) bool {
	return func(trace string) bool {
		method, path, _ := strings.Cut(request, " ")
		body := `{"statement": "RETURN 1"}`
		if !strings.Contains(path, "/query/") {
			body = `{"version": 1, "statements": [` + body + `]}`
		}
		r, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+p.members[0].cfg.HTTP.Listen+path, strings.NewReader(body))
		if err != nil {
			p.t.Fatal(err)
		}
		r.SetBasicAuth("probe", testPassword)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Traceparent", "00-"+trace+"-00f067aa0ba902b7-01")
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			p.t.Fatal(err)
		}
		defer func() { _ = response.Body.Close() }()
		answer, _ := io.ReadAll(response.Body)
		return strings.Contains(string(answer), `"code":"`+status.Forbidden)
	}
}

// checkLog wants a refusal for each refused attempt, and otherwise the event of the table and no other.
func (p *accessProbe) checkLog() {
	p.run(p.admin, "CREATE ROLE the_end", nil)
	events := map[any][]string{}
	eventually(p.t, time.Minute, "the log is written", func() bool {
		records, text := p.logged("security.log")
		clear(events)
		for _, r := range records {
			if event := fmt.Sprint(r["event"]); event != "login" {
				events[r["trace_id"]] = append(events[r["trace_id"]], event)
			}
		}
		return strings.Contains(text, "the_end")
	})
	for _, a := range p.attempts {
		got, want := slices.Compact(slices.Sorted(slices.Values(events[a.trace]))), []string{}
		if a.event != "-" && (!a.refused || a.event == "command") {
			want = append(want, a.event)
		}
		if a.refused {
			want = append(want, "refusal")
		}
		if !slices.Equal(got, want) {
			p.t.Errorf("%s logs %q, but node/testdata/access says %q. For a procedure, activity.Administrative decides.", a.what, got, want)
		}
	}
}

// commandNames returns the kinds of commands in the syntax tree, and those of SHOW.
func commandNames(t *testing.T) (names []string) {
	files, _ := filepath.Glob("../cypher/ast/*.go")
	for _, file := range files {
		text := readText(t, file)
		for _, match := range regexp.MustCompile(`func \(\*(\w+)\) command\(\)`).FindAllStringSubmatch(text, -1) {
			names = append(names, match[1])
		}
		for _, match := range regexp.MustCompile(`"([A-Z ]+)"`).FindAllStringSubmatch(regexp.MustCompile(`// "DATABASES".*`).FindString(text), -1) {
			names = append(names, "Show "+match[1])
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "Show" })
}

func TestEveryRouteCommandAndProcedureHasItsPrivilegeAndItsLine(t *testing.T) {
	t.Parallel()
	p := &accessProbe{signOn: startSignOn(t, nil, "eu")}
	p.run(p.admin, "CREATE DATABASE vault WAIT", nil)
	p.run(p.admin, "REVOKE EXECUTE PROCEDURE * ON DBMS FROM PUBLIC", nil)
	p.userWith(p.admin, "probe")
	p.user = p.as("bolt", p.members[0], "probe", testPassword)
	n, err := node.New(p.members[0].cfg)
	if err != nil {
		t.Fatal(err)
	}

	routes := readAccessTable(t, "routes.txt")
	wantListed(t, "routes.txt", routes, n.HTTPRoutes(), func(name string) string {
		return name + " | PRIVILEGES, or - | -      (and an entry to httpAccessRules in node/http_access_test.go)"
	})
	for _, row := range routes {
		if requests := httpAccessRules[row.name].requests; len(requests) > 0 {
			p.needsExactly(row, p.request(requests[0]))
		}
	}

	commands := readAccessTable(t, "commands.txt")
	wantListed(t, "commands.txt", commands, commandNames(t), func(name string) string {
		return name + " | PRIVILEGES, or - | command | AN EXAMPLE STATEMENT"
	})
	for _, row := range commands {
		p.needsExactly(row, p.statement(row.example, nil))
	}

	procedures, required := readAccessTable(t, "procedures.txt"), n.ProcedureNames()
	wantListed(t, "procedures.txt", procedures, slices.Sorted(maps.Keys(required)), func(name string) string {
		return name + " | EXECUTE PROCEDURE *, or EXECUTE ADMIN PROCEDURES if it is for administrators | command if it administers, or -"
	})
	for _, privilege := range []string{"EXECUTE PROCEDURE *", "EXECUTE ADMIN PROCEDURES"} {
		p.hold([]string{privilege})
		for _, shown := range p.run(p.admin, "SHOW PROCEDURES EXECUTABLE BY probe YIELD name, admin", nil) {
			i := slices.IndexFunc(procedures, func(r accessRow) bool { return r.name == shown[0] })
			if i >= 0 && !slices.Equal(procedures[i].needs, p.holds) && shown[1] == (privilege != "EXECUTE PROCEDURE *") {
				t.Errorf("%s needs %s, but node/testdata/access/procedures.txt says %q", shown[0], privilege, procedures[i].needs)
			}
		}
	}
	// Only refusals are tried, which come before a procedure looks at its arguments.
	for _, holds := range [][]string{nil, {"EXECUTE PROCEDURE *"}} {
		for _, row := range procedures {
			if count, exists := required[row.name]; exists && !slices.Equal(row.needs, holds) {
				p.attempt(row, holds, true, p.statement("CALL "+row.name+"("+strings.TrimSuffix(strings.Repeat("null,", count), ",")+")", nil))
			}
		}
	}
	p.checkLog()
}
