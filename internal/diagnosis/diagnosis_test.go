package diagnosis

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// healthy has the servers a, b and c, with the ids id-a, id-b and id-c. All host orders, which a leads.
func healthy() *Cluster {
	c := &Cluster{Taken: time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC), Tables: map[string][]Row{}, Direct: true}
	for _, name := range []string{"a", "b", "c"} {
		addServer(c, name, "id-"+name)
		for _, database := range []string{"orders", system} {
			c.Tables["databases"] = append(c.Tables["databases"], Row{
				"name": database, "serverID": "id-" + name, "requestedStatus": "online", "currentStatus": "online",
				"writer": name == "a",
			})
		}
	}
	return c
}

func addServer(c *Cluster, name, id string) {
	c.Tables["servers"] = append(c.Tables["servers"], Row{
		"serverId": id, "name": name, "address": name + ":7687", "health": "Available", "state": "Enabled",
		"requestedHosting": []any{"orders", system},
	})
	c.Tables["connectivity"] = append(c.Tables["connectivity"], Row{"serverId": id, "port-address": name + ":6000"})
	c.Servers = append(c.Servers, &Server{ID: id, Name: name, Report: Report{
		ServerID: id, Version: "1", Quorum: true, Now: c.Taken, Started: c.Taken.Add(-time.Hour), Certificates: map[string]time.Time{},
	}})
}

// stage applies one line of testdata: a subject, a verb and its arguments.
func stage(t *testing.T, c *Cluster, line string) {
	words := append(strings.Fields(line), "", "", "", "", "", "")
	name, verb, args := words[0], words[1], words[2:]
	rest := func(from int) string { return strings.TrimSpace(strings.Join(args[from:], " ")) }
	number := func(text string) float64 { n, _ := strconv.ParseFloat(text, 64); return n }
	duration := func(text string) time.Duration { d, _ := time.ParseDuration(text); return d }
	s := &Server{}
	if i := slices.IndexFunc(c.Servers, func(s *Server) bool { return s.ID == "id-"+name }); i >= 0 {
		s = c.Servers[i]
	}
	switch verb {
	case "unformed":
		c.Tables = nil
	case "indirect":
		c.Direct = false
	case "joins":
		addServer(c, args[0], "id-"+name)
	case "listed", "connectivity":
		c.row(map[string]string{"listed": "servers", "connectivity": verb}[verb], s.ID)[args[0]] = rest(1)
	case "loses":
		c.Links = append(c.Links, Link{From: s.ID, To: "id-" + args[0], Loss: number(args[1]), Cause: args[2],
			PacketsLost: uint64(400 * number(args[1]))})
	case "down":
		if row := c.row("servers", s.ID); row != nil {
			row["health"] = "Unavailable"
		}
		fallthrough
	case "silent":
		s.Failure, s.Report = "connection refused", Report{}
	case "waits":
		s.Failure, s.Report = "starting", Report{}
		s.Waiting = &Waiting{For: args[0], Seen: int(number(args[1])), Needed: 3, Distrust: args[2] == "distrust"}
	case "metric":
		if !Reads(args[0]) {
			t.Fatalf("add %s to metricsRead", args[0])
		}
		s.Metrics = append(s.Metrics, Sample{Name: args[0], Value: number(args[1]), Database: args[2]})
	case "logs":
		s.Report.Log = append(s.Report.Log, LogEntry{Time: c.Taken.Add(-duration(args[0])), Level: args[1], Message: rest(2)})
	case "logs-with":
		attrs := map[string]string{args[0]: strings.ReplaceAll(args[1], "_", " ")}
		s.Report.Log = append(s.Report.Log, LogEntry{Time: c.Taken, Level: args[2], Message: rest(3), Attrs: attrs})
	case "version":
		s.Report.Version = args[0]
	case "clock":
		s.Offset = duration(args[0])
	case "started":
		s.Report.Started = c.Taken.Add(-duration(args[0]))
	case "certificate":
		s.Report.Certificates[args[0]] = c.Taken.Add(duration(args[1]))
	case "no-bolt":
		s.BoltFailure, s.Detour = "connection refused", args[0] == "detour"
	case "transaction":
		s.Report.Transactions = append(s.Report.Transactions, Transaction{
			ID: args[0], Database: "orders", Status: args[1], ElapsedMillis: duration(args[2]).Milliseconds(),
			Locks: int64(number(args[3])), BlockedBy: args[4], WaitMillis: duration(args[5]).Milliseconds(),
		})
	case "leaderless", "replica":
		for _, row := range c.Tables["databases"] {
			if row["name"] == name && verb == "leaderless" {
				row["writer"] = false
			} else if row["name"] == name && row["serverID"] == "id-"+args[0] {
				row["currentStatus"], row["cause"] = args[1], args[2]
			}
		}
	case "vulnerable":
		row := Row{"database": name, "satisfied": false, "reason": "no spare vote"}
		c.Tables["survivability"] = append(c.Tables["survivability"], row)
	default:
		t.Fatalf("unknown verb in %q", line)
	}
}

func TestProblems(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			c := healthy()
			for line := range strings.Lines(td.Input) {
				stage(t, c, line)
			}
			return strings.ReplaceAll(Summary(c, Problems(c)), "\n\n", "\n")
		})
	})
}

func TestEveryKindHasARemedyAndFollowsItsCauses(t *testing.T) {
	page, err := os.ReadFile("../../" + Page)
	if err != nil {
		t.Fatal(err)
	}
	anchors := strings.ToLower(strings.ReplaceAll(string(page), " ", "-"))
	var earlier []Kind
	for _, c := range causes() {
		if !strings.Contains(anchors, "\n##-"+string(c.kind)+"\n") {
			t.Errorf("%s needs a section with the anchor %s", Page, c.kind)
		}
		for _, effect := range slices.Concat(c.onServer, c.onDatabase) {
			if slices.Contains(earlier, effect) {
				t.Errorf("%s explains %s, and must stand before it", c.kind, effect)
			}
		}
		earlier = append(earlier, c.kind)
	}
}

func TestANameCannotForgeALine(t *testing.T) {
	c := healthy()
	c.Servers[0].Name = "a\n\x1b[2Jcritical: forged"
	stage(t, c, "a down")
	if text := Summary(c, Problems(c)); strings.Count(text, "\ncritical") != 1 || strings.Contains(text, "\x1b") {
		t.Errorf("%q", text)
	}
}
