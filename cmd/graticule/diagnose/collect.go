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
	"graticule/internal/diagnosis"
)

const (
	fileMax = 64 << 20
	// probeTime is added to the timeout of the connectivity check, which itself waits for servers that do not answer.
	probeTime = 15 * time.Second
)

// cluster is everything that was collected.
type cluster struct {
	diagnosis.Cluster
	servers    []*server
	roundTrips []byte
}

func (o *options) collect(ctx context.Context, addresses []string) (*cluster, error) {
	given := make([]*server, len(addresses))
	for i, address := range addresses {
		client, err := o.login.Client(address)
		if err != nil {
			return nil, err
		}
		given[i] = newServer("", client.Host(), client)
	}
	c := &cluster{Cluster: diagnosis.Cluster{Taken: time.Now(), Tables: map[string][]diagnosis.Row{}, Direct: true}}
	each(given, func(s *server) { o.askReady(ctx, s) })
	entry, err := o.findEntry(ctx, given, c)
	if entry == nil {
		// No login is possible before a server is ready, so what they wait for is all that can be learned.
		if slices.ContainsFunc(given, func(s *server) bool { return s.Failure == "" }) ||
			!slices.ContainsFunc(given, (*server).Answered) {
			return nil, err
		}
		return c.with(given), nil
	}
	each(given, func(s *server) {
		if s.Failure == "" {
			s.ID = o.identify(ctx, s.client)
		}
	})
	c.with(roster(c.Tables["servers"], entry, given))
	each(c.servers, func(s *server) { o.collectServer(ctx, s) })

	var wg sync.WaitGroup
	wg.Go(func() { each(c.servers, func(s *server) { o.collectProfiles(ctx, s) }) })
	// A server that is cut off takes all others for unavailable.
	if best := slices.MaxFunc(c.servers, func(a, b *server) int { return cmp.Compare(a.Reach(), b.Reach()) }); best.Reach() > 0 {
		entry = best.client
	}
	o.collectTables(ctx, entry, c)
	wg.Wait()
	return c, ctx.Err()
}

func (c *cluster) with(servers []*server) *cluster {
	c.servers = servers
	for _, s := range servers {
		c.Servers = append(c.Servers, &s.Server)
	}
	return c
}

func each(servers []*server, do func(*server)) {
	var wg sync.WaitGroup
	for _, s := range servers {
		wg.Go(func() { do(s) })
	}
	wg.Wait()
}

func (o *options) collectTables(ctx context.Context, entry *httpclient.Client, c *cluster) {
	var wg sync.WaitGroup
	var mu sync.Mutex
	for name := range diagnosis.Statements() {
		wg.Go(func() {
			rows, err := o.query(ctx, entry, name)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				c.Gaps = append(c.Gaps, fmt.Sprintf("%s: %v", name, err))
				return
			}
			c.Tables[name] = rows
		})
	}
	var links struct{ Items []diagnosis.Link }
	if body, err := o.get(ctx, entry, "console/api/round-trips", 0); err == nil && json.Unmarshal(body, &links) == nil {
		c.Links, c.roundTrips = links.Items, body // older servers lack the route
	}
	wg.Wait()
	slices.Sort(c.Gaps)
}

// findEntry returns the first server that lists the others. It stops at a wrong password, which would lock the user out.
func (o *options) findEntry(ctx context.Context, given []*server, c *cluster) (*httpclient.Client, error) {
	var failures []error
	for _, s := range given {
		if s.Failure != "" {
			failures = append(failures, fmt.Errorf("%s: %s", s.Name, s.Failure))
			continue
		}
		rows, err := o.query(ctx, s.client, "servers")
		if err == nil {
			c.Tables["servers"] = rows
			return s.client, nil
		}
		failures = append(failures, fmt.Errorf("%s: %w", s.Name, err))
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
func roster(rows []diagnosis.Row, entry *httpclient.Client, given []*server) []*server {
	var servers []*server
	for _, row := range rows {
		s := newServer(row.Text("serverId"), row.Text("name"), entry.At(entry.Address(httpclient.Row(row))))
		s.bolt = row.Text("address")
		if i := slices.IndexFunc(given, func(g *server) bool { return g.ID == s.ID }); i >= 0 {
			s.fallback = given[i].client
		}
		servers = append(servers, s)
	}
	for _, g := range given {
		same := func(s *server) bool { return g.ID != "" && s.ID == g.ID || s.client.Host() == g.client.Host() }
		if !slices.ContainsFunc(servers, same) {
			servers = append(servers, g)
		}
	}
	return servers
}

func (o *options) query(ctx context.Context, client *httpclient.Client, name string) ([]diagnosis.Row, error) {
	timeout := o.timeout
	if name == "connectivity" {
		timeout += probeTime
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	rows, err := client.System(ctx, diagnosis.Statements()[name], nil)
	table := make([]diagnosis.Row, len(rows))
	for i, row := range rows {
		table[i] = diagnosis.Row(row)
	}
	return table, err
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
