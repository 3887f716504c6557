package node_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/catalog"
	"graticule/internal/testing/freeport"
	"graticule/node"
	"graticule/node/internal/peerauth"
	"graticule/transport"
)

// joinerOperations are all that a server may call before it is enabled. Every other operation, present or future, must
// refuse it. Add one only if it neither carries graph data nor changes state.
var joinerOperations = []string{
	"built-in-key", "agree", "release", "found", "votes", "status", "members", "leader", "led", "leads", "clock",
	"continues-catalog",
}

// testPeer speaks the protocol between servers to one server of a test.
type testPeer struct {
	t        *testing.T
	id, addr string
	endpoint *transport.Endpoint
}

func newTestPeer(t *testing.T, id, secret string, to *member) *testPeer {
	t.Helper()
	identity, err := transport.NewIdentity(t.TempDir(), secret, id)
	if err != nil {
		t.Fatal(err)
	}
	cfg := transport.Config{Server: id, Listen: freeport.Address(t, "udp"), Identity: identity}
	cfg.Host = onTestMachine(node.Config{}).Host
	e, err := transport.Listen(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	return &testPeer{t, id, to.cfg.Cluster.Listen, e}
}

func (p *testPeer) exchange(kind transport.Kind, header string, body []byte) ([]byte, error) {
	c, err := p.endpoint.Dial(p.t.Context(), p.addr, "", kind, []byte(header))
	if err != nil {
		return nil, err
	}
	defer c.Reset()
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	_, _ = c.Write(body) // a refusal shows in the read
	_ = c.CloseWrite()
	return io.ReadAll(c)
}

// call reports whether an operation was admitted, whatever its handler then made of the request.
func (p *testPeer) call(op string, payload []byte) bool {
	body, _ := json.Marshal(map[string]any{"op": op, "payload": payload})
	answer, err := p.exchange(transport.Admin, "", body)
	if errors.Is(err, transport.ErrUntrusted) {
		return false
	}
	var r struct{ Error string }
	if err = errors.Join(err, json.Unmarshal(answer, &r)); err != nil {
		p.t.Errorf("%s calls %s: %v", p.id, op, err)
	}
	return r.Error != peerauth.ErrNotEnabled.Error() && r.Error != catalog.ErrServerDropped.Error()
}

func registration(id, state string) catalog.Command {
	return catalog.Command{Register: &catalog.Server{ID: id, Name: id, State: state, Mode: "SECONDARY"}}
}

func TestEveryPeerOperationWithEveryCaller(t *testing.T) {
	if simulated(t, TestEveryPeerOperationWithEveryCaller) {
		return
	}
	// The peers do not gossip, so they count as servers of format level 1.
	c := startClusterWith(t, func(_ int, cfg *node.Config) { useSecret(cfg, testSecret); cfg.MaxFormatLevel = 1 }, "eu")
	server := c.members[0]
	admin := c.driver("bolt", server)
	peers := map[string]*testPeer{
		"stranger":     newTestPeer(t, "stranger", "another secret", server),
		"unregistered": newTestPeer(t, "unregistered", server.cfg.Secret, server),
	}
	for _, id := range []string{"free", "enabled", "cordoned", "dropped"} {
		peers[id] = newTestPeer(t, id, server.cfg.Secret, server)
		if cmd := registration(id, "Free"); !peers[id].call("change", cmd.Encode()) {
			t.Fatalf("%s cannot register", id)
		}
	}
	for _, q := range []string{
		"ENABLE SERVER 'enabled'", "ENABLE SERVER 'cordoned'", "CALL dbms.cluster.cordonServer('cordoned')",
		"DROP SERVER 'dropped'", "CALL dbms.cluster.setAutomaticallyEnableFreeServers(false)",
	} {
		c.run(admin, q, nil)
	}
	var statuses map[string]json.RawMessage
	answer, err := peers["enabled"].exchange(transport.Admin, "", []byte(`{"op":"status"}`))
	if err = errors.Join(err, json.Unmarshal(answer, &struct{ Value any }{&statuses})); err != nil || len(statuses) != 2 {
		t.Fatalf("status: %s, %v", answer, err)
	}
	headers := []string{"heartbeats"}
	for group := range statuses {
		headers = append(headers, group)
	}
	var kinds []transport.Kind // found by asking, so that a handler outside the table is walked too
	for k := 1; k < 256; k++ {
		kind := transport.Kind(k)
		const echo = 10 // the transport ends this stream itself, and it carries nothing
		if kind == transport.Gossip || kind == transport.Packet || kind == transport.Admin || kind == echo {
			continue
		}
		_, err := peers["enabled"].exchange(kind, "", nil)
		if !errors.Is(err, transport.ErrNoHandler) && !errors.Is(err, transport.ErrHead) {
			kinds = append(kinds, kind)
		}
	}
	if len(kinds) < 3 {
		t.Fatalf("found only the streams %v", kinds)
	}

	var wg sync.WaitGroup // each refusal waits a second for the catalog
	for id, p := range peers {
		isMember, isJoiner := id == "enabled" || id == "cordoned", id == "free" || id == "unregistered"
		for _, op := range node.PeerOperations() {
			wg.Go(func() {
				want := isMember || isJoiner && slices.Contains(joinerOperations, op)
				var payload []byte
				if op == "change" {
					payload = (&catalog.Command{DropUser: "nobody"}).Encode()
				}
				if got := p.call(op, payload); got != want {
					t.Errorf("operation %q admits a(n) %s server: %v, want %v; see its access rule", op, id, got, want)
				}
			})
		}
		for _, kind := range kinds {
			for _, header := range headers {
				wg.Go(func() {
					const compressed = 0x20 // a flag beside the kind, under the same rule
					want := isMember || isJoiner && kind&^compressed == transport.Feed && header == "system"
					_, err := p.exchange(kind, header, nil)
					if got := !errors.Is(err, transport.ErrForbidden) && !errors.Is(err, transport.ErrUntrusted); got != want {
						t.Errorf("stream %v %q admits a(n) %s server: %v, want %v (%v)", kind, header, id, got, want, err)
					}
				})
			}
		}
	}
	combined := registration("free", "Free")
	combined.SetDefault = "other"
	for name, cmd := range map[string]catalog.Command{
		"enable itself":           registration("free", "Enabled"),
		"cordon itself":           registration("free", "Cordoned"),
		"register another server": registration("enabled", "Free"),
		"add to its registration": combined,
	} {
		wg.Go(func() {
			if peers["free"].call("change", cmd.Encode()) {
				t.Errorf("a free server may %s", name)
			}
		})
	}
	wg.Wait()
}

// joining returns a new server with the settings of the first, not yet started.
func (c *cluster) joining(name string) *member {
	m := &member{cfg: c.members[0].cfg, stop: func() {}}
	m.cfg.Name, m.cfg.DataDir, m.cfg.AutoEnable = name, c.t.TempDir(), false
	m.cfg.Seeds, m.cfg.FoundingPrimaries = []string{c.members[0].cfg.Cluster.Listen}, 3
	m.cfg.Bolt = node.Address{Listen: freeport.Address(c.t, "tcp")}
	m.cfg.HTTP = node.Address{Listen: freeport.Address(c.t, "tcp")}
	m.cfg.Cluster = node.Address{Listen: freeport.Address(c.t, "udp")}
	c.members = append(c.members, m)
	return m
}

// awaitReadiness waits until /ready answers with a text.
func (c *cluster) awaitReadiness(m *member, want string) {
	c.t.Helper()
	eventually(c.t, time.Minute, m.cfg.Name+" is "+want, func() bool {
		r, err := http.Get("http://" + m.cfg.HTTP.Listen + "/ready")
		if err != nil {
			return false
		}
		defer func() { _ = r.Body.Close() }()
		body, _ := io.ReadAll(r.Body)
		return strings.HasPrefix(string(body), want)
	})
}

func TestFreeAndDroppedServersCannotChangeTheCatalog(t *testing.T) {
	if simulated(t, TestFreeAndDroppedServersCannotChangeTheCatalog) {
		return
	}
	c := startCluster(t, "eu")
	m := c.joining("new")
	c.start(m)
	c.awaitReadiness(m, "ready")
	system := neo4j.SessionConfig{DatabaseName: "system"}
	if code := c.code(c.driver("bolt", m), system, "CREATE ROLE direct"); code != forbidden {
		t.Errorf("a command at a free server: %q", code)
	}
	if code := c.code(c.driver("neo4j", m), system, "CREATE ROLE routed"); code != "" {
		t.Errorf("a command routed by a free server: %q", code)
	}
	m.stop()
	c.run(c.driver("bolt", c.members[0]), "DROP SERVER 'new'", nil)
	c.start(m)
	c.awaitReadiness(m, "dropped from the cluster")
	if code := c.code(c.driver("bolt", m), system, "CREATE ROLE late"); code != forbidden {
		t.Errorf("a command at a dropped server: %q", code)
	}
}
