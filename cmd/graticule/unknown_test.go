package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func execute(t *testing.T, line string) error {
	root := command("graticule")
	root.SetArgs(strings.Fields(line))
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	return root.ExecuteContext(t.Context())
}

func TestEveryGroupRefusesAnUnknownCommand(t *testing.T) {
	var visit func(path string, group *cobra.Command)
	visit = func(path string, group *cobra.Command) {
		// The word after `backup` is a database.
		if group.HasSubCommands() && path != " backup" && execute(t, path+" nonsense") == nil {
			t.Errorf("%s nonsense succeeds", path)
		}
		for _, c := range group.Commands() {
			visit(path+" "+c.Name(), c)
		}
	}
	visit("", command("graticule"))
}

func TestCommandLinesOfNeo4jAdmin(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, "asked for "+r.URL.Path, http.StatusTeapot)
	}))
	defer server.Close()
	backup := "database backup --from=" + server.URL + " --to-path=" + t.TempDir()
	for line, want := range map[string]string{
		backup:                                  "asked for /db/neo4j/backup",
		backup + " --type=FULL --compress shop": "asked for /db/shop/backup",
		backup + " --pagecache 1g *":            "list databases",
		backup + " --type=differential":         "full one",
		backup + " sh*":                         "patterns",
		"database backup --from=db1:6362":       "HTTP address",
		"database dump neo4j --to-path=/x":      "graticule backup",
		"database load neo4j --from-path=/x":    "graticule restore",
		"database check neo4j":                  "backup check",
		"database nonsense --to-path=/x":        "unknown command",
		"database":                              "needs a command",
		"dbms set-initial-password secret":      "NEO4J_AUTH",
		"server report --to-path=/x":            "graticule diagnose",
		"config chek x":                         "did you mean check",
		"help nonsense":                         "unknown command",
	} {
		if err := execute(t, line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
	for _, line := range []string{"--version", "help database backup", "database --help", "completion bash"} {
		if err := execute(t, line); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}
