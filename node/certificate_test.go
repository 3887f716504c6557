package node_test

import (
	"crypto/tls"
	"errors"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
	"graticule/node"
	"graticule/transport"
)

// Bolt, HTTPS and the cluster port show the certificates of their files, which may be renewed.
func TestCertificatesOfClients(t *testing.T) {
	t.Parallel()
	files := ownAuthority(t, time.Now().Add(time.Hour))
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.BoltTLS, cfg.TLSOnly, cfg.HTTPSTLS, cfg.Identity = files, true, files, files
		cfg.HTTPS = node.Address{Listen: freeport.Address(t, "tcp")}
	}, "here")
	m := c.members[0]
	trusting := &tls.Config{InsecureSkipVerify: true}
	shown := func(address string) string {
		t.Helper()
		conn, err := tls.Dial("tcp", address, trusting)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return string(conn.ConnectionState().PeerCertificates[0].Signature)
	}
	first := shown(m.cfg.Bolt.Listen)
	if shown(m.cfg.HTTPS.Listen) != first {
		t.Error("Bolt and HTTPS show different certificates")
	}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: trusting}}
	if r, err := client.Get("https://" + m.cfg.HTTPS.Listen + "/ready"); err != nil || r.StatusCode != http.StatusOK {
		t.Errorf("HTTPS answers %v, %v", r, err)
	}

	plain, err := newDriver("bolt://"+m.cfg.Bolt.Listen, neo4j.BasicAuth("neo4j", testPassword, ""))
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close(t.Context())
	if err := plain.VerifyConnectivity(t.Context()); err == nil {
		t.Error("a plain connection is taken")
	}
	d := c.driver("bolt+ssc", m)
	if got := c.run(d, "SHOW SERVERS YIELD httpsAddress", nil, neo4j.ExecuteQueryWithDatabase("system")); got[0][0] != m.cfg.HTTPS.Listen {
		t.Errorf("SHOW SERVERS gives %v for HTTPS", got)
	}

	renewed := ownAuthority(t, time.Now().Add(2*time.Hour))
	peer := peerWith(t, renewed)
	if _, err := peer.Dial(t.Context(), m.cfg.Cluster.Listen, "", transport.Query, nil); !errors.Is(err, transport.ErrUntrusted) {
		t.Errorf("a server with the renewed authority gets %v before it is taken", err)
	}
	for from, to := range map[string]string{renewed.Certificate: files.Certificate, renewed.Key: files.Key, renewed.CA: files.CA} {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	c.run(d, "CALL dbms.security.reloadTLS()", nil)
	if shown(m.cfg.Bolt.Listen) == first || shown(m.cfg.HTTPS.Listen) == first {
		t.Error("the old certificate is shown after it was renewed")
	}
	if _, err := peer.Dial(t.Context(), m.cfg.Cluster.Listen, "", transport.Query, nil); err != nil {
		t.Errorf("a server with the renewed authority gets %v", err)
	}
	if err := os.WriteFile(files.Key, []byte("nothing"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := neo4j.ExecuteQuery(t.Context(), d, "CALL dbms.security.reloadTLS()", nil, neo4j.EagerResultTransformer); err == nil {
		t.Error("a damaged key is no error")
	}
	if shown(m.cfg.Bolt.Listen) == first {
		t.Error("a damaged key brought the first certificate back")
	}
}

// peerWith is another server's end of the network, with the certificate of f.
func peerWith(t *testing.T, f node.TLSFiles) *transport.Endpoint {
	t.Helper()
	id, err := transport.LoadIdentity(f.Certificate, f.Key, f.CA)
	if err != nil {
		t.Fatal(err)
	}
	e, err := transport.Listen(transport.Config{Server: "peer", Listen: "127.0.0.1:0", Identity: id})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.Close() })
	return e
}
