package diagnose

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
)

const fileMax = 64 << 20

// statements name their columns. statusMessage and options are left out: they can quote a value or a seed's URL.
var statements = map[string]string{
	"servers": "SHOW SERVERS YIELD serverId, name, address, httpAddress, httpsAddress, state, health, hosting, " +
		"requestedHosting, tags, modeConstraint, version, region, zone",
	"databases": "SHOW DATABASES YIELD name, type, serverID, address, access, role, writer, requestedStatus, currentStatus, " +
		"currentPrimariesCount, currentSecondariesCount, requestedPrimariesCount, requestedSecondariesCount, " +
		"lastCommittedTxn, replicationLag",
	"events":        "CALL dbms.cluster.events()",
	"survivability": "CALL dbms.cluster.survivability()",
	"format-level":  "CALL dbms.cluster.formatLevel()",
}

// cluster is everything that was collected.
type cluster struct {
	taken   time.Time
	tables  map[string][]httpclient.Row // by the key in statements
	gaps    []string                    // what could not be collected
	servers []*server
}

type server struct {
	id, name string
	client   *httpclient.Client
	fallback *httpclient.Client // nil if the user gave no address of it
	failure  string             // why it gave nothing
	gaps     []string
	report   report
	skew     time.Duration // how far its clock is off at least
	metrics  []sample
	files    map[string][]byte
}

// report is the part of GET /diagnostics that problems looks at.
type report struct {
	ServerID     string
	Version      string
	Started, Now time.Time
	Quorum       bool
	Certificates map[string]time.Time
	Log          []struct {
		Time       time.Time
		Level, Msg string
	}
}

func (o *options) collect(ctx context.Context, addresses []string) (*cluster, error) {
	given := make([]*server, len(addresses))
	for i, address := range addresses {
		client, err := o.login.Client(address)
		if err != nil {
			return nil, err
		}
		given[i] = &server{name: client.Host(), client: client}
	}
	c := &cluster{taken: time.Now(), tables: map[string][]httpclient.Row{}}
	entry, err := o.findEntry(ctx, given, c)
	if err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	for _, s := range given {
		wg.Go(func() { s.id = o.identify(ctx, s.client) })
	}
	wg.Wait()
	c.servers = roster(c.tables["servers"], entry, given)
	for _, s := range c.servers {
		wg.Go(func() { o.collectServer(ctx, s) })
	}
	for _, name := range []string{"databases", "events", "survivability", "format-level"} {
		if c.tables[name], err = o.query(ctx, entry, name); err != nil {
			c.gaps = append(c.gaps, fmt.Sprintf("%s: %v", name, err))
		}
	}
	wg.Wait()
	return c, ctx.Err()
}

// findEntry returns the first server that lists the others. It stops at a wrong password, which would lock the user out.
func (o *options) findEntry(ctx context.Context, given []*server, c *cluster) (*httpclient.Client, error) {
	var failures []error
	for _, s := range given {
		rows, err := o.query(ctx, s.client, "servers")
		if err == nil {
			c.tables["servers"] = rows
			return s.client, nil
		}
		failures = append(failures, fmt.Errorf("%s: %w", s.name, err))
		if refusal := new(httpclient.StatusError); errors.As(err, &refusal) && refusal.Code == http.StatusUnauthorized {
			break
		}
	}
	return nil, fmt.Errorf("no server lists the cluster; give the address of one that is ready, and a login: %w",
		errors.Join(failures...))
}

// identify returns the id of the server at an address, or "" if it does not say.
func (o *options) identify(ctx context.Context, client *httpclient.Client) string {
	var status struct{ MemberID string }
	if body, err := o.get(ctx, client, "db/system/cluster/status", 0); err == nil {
		_ = json.Unmarshal(body, &status)
	}
	return status.MemberID
}

// roster lists the cluster's servers at their advertised addresses. An address that the user gave, such as that of a
// port forward, is the second way to its server.
func roster(rows []httpclient.Row, entry *httpclient.Client, given []*server) []*server {
	var servers []*server
	for _, row := range rows {
		s := &server{id: row.Text("serverId"), name: row.Text("name"), client: entry.At(entry.Address(row))}
		if i := slices.IndexFunc(given, func(g *server) bool { return g.id == s.id }); i >= 0 {
			s.fallback = given[i].client
		}
		servers = append(servers, s)
	}
	for _, g := range given {
		if !slices.ContainsFunc(servers, func(s *server) bool { return s.id == g.id || s.client.Host() == g.client.Host() }) {
			servers = append(servers, g)
		}
	}
	return servers
}

func (o *options) query(ctx context.Context, client *httpclient.Client, name string) ([]httpclient.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	return client.System(ctx, statements[name], nil)
}

func (o *options) get(ctx context.Context, client *httpclient.Client, path string, extra time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, o.timeout+extra)
	defer cancel()
	body, err := client.Do(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }()
	return io.ReadAll(io.LimitReader(body, fileMax))
}

func (o *options) collectServer(ctx context.Context, s *server) {
	s.files = map[string][]byte{}
	if s.fallback != nil && o.identify(ctx, s.client) != s.id {
		s.client = s.fallback
	}
	metrics, err := o.get(ctx, s.client, "metrics", 0)
	if err != nil {
		s.failure = err.Error()
		return
	}
	s.files["metrics.txt"], s.metrics = metrics, parseMetrics(string(metrics))
	fetch := func(file, path string, extra time.Duration) bool {
		content, err := o.get(ctx, s.client, path, extra)
		if err != nil {
			s.gaps = append(s.gaps, fmt.Sprintf("%s: %v", file, err))
			return false
		}
		s.files[file] = content
		return true
	}
	fetch("replicas.json", "dbms/cluster/status", 0)
	asked := time.Now()
	if !fetch("server.json", "diagnostics", 0) {
		return // the profiles need the same version and privilege
	}
	if err := json.Unmarshal(s.files["server.json"], &s.report); err != nil {
		s.gaps = append(s.gaps, "server.json: "+err.Error())
	} else {
		s.skew = max(0, asked.Sub(s.report.Now), time.Until(s.report.Now))
		s.id = cmp.Or(s.id, s.report.ServerID)
	}
	fetch("heap.pprof", "diagnostics/profiles/heap", 0)
	fetch("goroutine.pprof", "diagnostics/profiles/goroutine", 0)
	if o.cpuSeconds > 0 {
		fetch("cpu.pprof", fmt.Sprintf("diagnostics/profiles/cpu?seconds=%d", o.cpuSeconds), time.Duration(o.cpuSeconds)*time.Second)
	}
}
