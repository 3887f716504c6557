package cdc

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"github.com/spf13/cobra"

	"graticule/cmd/graticule/backup"
)

// printed is a line of the output.
type printed struct {
	Database, Constituent, ID, Mark string
	AsOf                            time.Time
	Metadata                        struct{ TxCommitTime string }
	Event                           struct {
		State struct {
			After struct{ Properties struct{ N any } }
		}
	}
}

func (p printed) String() string {
	if p.Mark != "" {
		return p.Database + ":" + p.Mark
	}
	return fmt.Sprint(p.Database, ":", p.Event.State.After.Properties.N)
}

func runCommand(ctx context.Context, out io.Writer, args ...string) error {
	c := Command()
	c.SetOut(out)
	c.SetErr(io.Discard)
	c.SetArgs(args)
	return c.ExecuteContext(ctx)
}

type client struct {
	t   *testing.T
	uri string
}

func (c client) text(args ...string) (string, error) {
	var out strings.Builder
	err := runCommand(c.t.Context(), &out, append(args, "-a", c.uri, "--once")...)
	return out.String(), err
}

// expect compares the lines of a run, in the order of their databases.
func (c client) expect(want string, args ...string) (all []printed) {
	c.t.Helper()
	out, err := c.text(args...)
	must(c.t, err)
	for line := range strings.Lines(out) {
		all = append(all, printed{})
		must(c.t, json.Unmarshal([]byte(line), &all[len(all)-1]))
	}
	slices.SortStableFunc(all, func(a, b printed) int { return strings.Compare(a.Database, b.Database) })
	if got := fmt.Sprint(all); got != "["+want+"]" {
		c.t.Fatalf("%v: got %s, want [%s]", args, got, want)
	}
	return all
}

func (c client) refuses(want string, args ...string) {
	c.t.Helper()
	if _, err := c.text(args...); err == nil || !strings.Contains(err.Error(), want) {
		c.t.Errorf("%v: %v; want %q", args, err, want)
	}
}

func TestTimesMarksAndValues(t *testing.T) {
	uri, run := serve(t)
	c := client{t, uri}
	for _, numbers := range []string{"[1, 2]", "[3]", "range(4, 5)"} {
		run("UNWIND " + numbers + " AS n CREATE ({n: n})")
	}
	all := c.expect(":1 :2 :commit :3 :commit :4 :5 :commit", "--from", "earliest", "--mark-commits")
	c.expect(":3 :4 :5", "--from", all[2].ID)
	c.expect(":1 :2 :3 :4 :5 :commit", "--snapshot", "--mark-commits")
	c.expect(":1 :2 :3 :4 :5", "--from", all[0].Metadata.TxCommitTime)
	c.expect(":4 :5", "--from", all[5].Metadata.TxCommitTime)
	second, err := parseTime(all[3].Metadata.TxCommitTime)
	must(t, err)
	c.expect(":3 :4 :5", "--from", second.In(time.FixedZone("", -5*3600)).Format(time.RFC3339Nano))
	c.expect(":4 :5", "--from", second.Add(1).Format(time.RFC3339Nano))
	began := time.Now()
	if mark := c.expect(":progress", "--from", began.Format(time.RFC3339Nano), "--mark-progress", "1s")[0]; mark.AsOf.Before(began) {
		t.Errorf("progress as of %s, before %s", mark.AsOf, began)
	}
	c.refuses("was last enabled at", "--from", "2020-01-01 10:00Z")
	c.refuses("with its offset", "--from", "2020-01-01")
	c.refuses("in the future", "--from", "2999-01-01T00:00:00Z")
	c.refuses("no composite", "--exclude", "x")

	const id = "550e8400-e29b-41d4-a716-446655440000"
	run("CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.id IS NODE KEY")
	run(`CYPHER 25 CREATE (:Doc {id: uuid('` + id + `'), v: vector([1.5, 2], 2, FLOAT32), all: [uuid('` + id + `')], x: 0.0 / 0})
		-[:R {v: vector([9007199254740993, -1], 2, INTEGER64)}]->()`)
	for _, start := range []string{"--snapshot", "--from=earliest"} {
		out, err := c.text(start)
		must(t, err)
		if strings.Count(out, "\n") != 8 || strings.Count(out, `"`+id+`"`) != 4 || strings.Contains(out, "UNKNOWN_TYPE") ||
			!strings.Contains(out, `"v":[1.5,2.0],"x":"NaN"`) || !strings.Contains(out, `"v":[9007199254740993,-1]`) {
			t.Errorf("%s:\n%s", start, out)
		}
	}
}

func TestCompositeIsFollowedThroughChanges(t *testing.T) {
	uri, run := serve(t)
	c, cursor := client{t, uri}, filepath.Join(t.TempDir(), "cursor")
	create := func(database string, n int) { run(fmt.Sprintf("USE %s CREATE ({n: %d})", database, n)) }
	run("CREATE COMPOSITE DATABASE shop")
	run("CREATE DATABASE plain WAIT")
	run("CREATE ALIAS shop.a FOR DATABASE neo4j")
	run("CREATE ALIAS shop.plain FOR DATABASE plain")
	create("neo4j", 1)
	between := time.Now().Format(time.RFC3339Nano)
	for i, name := range []string{"two", "three"} {
		run("CREATE DATABASE " + name + " OPTIONS {txLogEnrichment: 'DIFF'} WAIT")
		create(name, i+2)
	}
	run("CREATE ALIAS shop.b FOR DATABASE two")
	c.refuses("constituent shop.plain (database plain)", "shop")
	c.refuses("no constituent or database", "shop", "--exclude", "shop.x")
	c.expect("two:2", "shop", "--exclude", "shop.plain", "--from", between)
	run("DROP ALIAS shop.plain FOR DATABASE")
	all := c.expect("neo4j:1 two:2", "shop", "--snapshot", "--cursor", cursor)
	if all[1].Constituent != "shop.b" {
		t.Errorf("constituent %q", all[1].Constituent)
	}
	create("two", 4)
	run("ALTER ALIAS shop.b SET DATABASE TARGET three")
	all = c.expect("three:3 two:4", "shop", "--cursor", cursor)
	c.expect("neo4j:1", "shop", "--from", "three="+all[0].ID)
	c.refuses("a position for each", "shop", "--from", all[0].ID)
	c.refuses("no composite", "neo4j", "--cursor", cursor)
	if saved, err := readCursor(cursor); err != nil || len(saved) != 2 || saved["three"] != all[0].ID {
		t.Errorf("cursor %v, %v", saved, err)
	}

	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	in, out := io.Pipe()
	done := make(chan error, 1)
	go func() {
		done <- runCommand(ctx, out, "shop", "-a", uri, "--cursor", cursor, "--mark-progress", "200ms")
		_ = out.Close()
	}()
	lines := bufio.NewScanner(in)
	await := func(want string) {
		t.Helper()
		for lines.Scan() {
			var p printed
			if must(t, json.Unmarshal(lines.Bytes(), &p)); p.String() == want {
				return
			}
		}
		t.Fatalf("no line %s: %v", want, <-done)
	}
	await("three:progress")
	run("STOP DATABASE three WAIT") // the others go on
	run("CREATE ALIAS shop.c FOR DATABASE two")
	await("two:4")
	run("DROP DATABASE three CASCADE ALIASES WAIT")
	for saved := (positions{"three": "?"}); saved["three"] != ""; saved, _ = readCursor(cursor) {
		await("two:progress")
	}
	create("neo4j", 5)
	await("neo4j:5")
	stop()
	_, _ = io.Copy(io.Discard, in)
	must(t, <-done)
}

func TestRetentionOfOneDatabaseSurvivesARestore(t *testing.T) {
	uri, web, run := serveWithHTTP(t)
	c, folder := client{t, uri}, t.TempDir()
	run("CREATE DATABASE brief OPTIONS {txLogEnrichment: 'FULL', cdcRetentionSize: '8g', cdcRetentionTime: 'P9D'} WAIT")
	run("ALTER DATABASE brief SET OPTION cdcRetentionTime 'PT1S'")
	run("ALTER DATABASE brief REMOVE OPTION txLogEnrichment")
	run("ALTER DATABASE brief SET OPTION txLogEnrichment 'DIFF'")
	run("CALL dbms.cluster.recreateDatabase('brief', {seedingServers: []})")
	run("START DATABASE brief WAIT")
	for _, step := range []struct {
		command *cobra.Command
		args    []string
	}{
		{backup.Command(), []string{"--all", "--to-path", folder, "--from", web}},
		{backup.RestoreCommand(), []string{"--from-path", folder, "--to", web, "--replace", "brief", "--replace", "neo4j"}},
	} {
		step.command.SetOut(io.Discard)
		step.command.SetArgs(append(step.args, "-u", "neo4j", "-p", "captured"))
		must(t, step.command.ExecuteContext(t.Context()))
	}
	driver, err := (&options{address: uri}).connect()
	must(t, err)
	defer func() { _ = driver.Close(t.Context()) }()
	query := func(text string) (*neo4j.EagerResult, error) {
		return neo4j.ExecuteQuery(t.Context(), driver, text, nil, neo4j.EagerResultTransformer)
	}
	shown, err := query("SHOW DATABASE brief YIELD options")
	must(t, err)
	const want = `{"cdcRetentionSize":8589934592,"cdcRetentionTime":"PT1S","txLogEnrichment":"DIFF"}`
	if got := string(appendJSON(nil, shown.Records[0].Values[0])); got != want {
		t.Errorf("options %s", got)
	}
	for _, option := range []string{"cdcRetentionSize 0", "cdcRetentionSize 'NaN'", "cdcRetentionSize true", "cdcRetentionTime '48h'"} {
		if _, err := query("ALTER DATABASE brief SET OPTION " + option); err == nil || !strings.Contains(err.Error(), "must be") {
			t.Errorf("%s: %v", option, err)
		}
	}

	run("USE brief CREATE ({n: 0})")
	run("CREATE ({n: 0})")
	began := time.Now().Format(time.RFC3339Nano)
	run("CREATE ({n: 1})")
	run("USE brief CREATE ({n: 2})")
	for deadline, poll := time.Now().Add(time.Minute), time.Tick(200*time.Millisecond); time.Now().Before(deadline); <-poll {
		if _, err := c.text("brief", "--from", began); err != nil {
			break
		}
	}
	c.refuses("have expired", "brief", "--from", began)
	c.expect(":1", "neo4j", "--from", began)
}
