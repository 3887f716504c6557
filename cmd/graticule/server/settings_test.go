package server

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/freeport"
)

// configured is a server that was started with a configuration file.
type configured struct {
	t          *testing.T
	bolt, http string
	driver     neo4j.DriverWithContext
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startWith(t *testing.T, lines ...string) *configured {
	t.Helper()
	s, file := &configured{t: t, bolt: freeport.Address(t, "tcp"), http: freeport.Address(t, "tcp")}, t.TempDir()+"/neo4j.conf"
	lines = append([]string{
		"server.bolt.listen_address=" + s.bolt, "server.http.listen_address=" + s.http,
		"server.cluster.listen_address=" + freeport.Address(t, "udp"), "dbms.security.auth_enabled=false",
	}, lines...)
	noError(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600))
	var err error
	s.driver, err = neo4j.NewDriverWithContext("bolt://"+s.bolt, neo4j.NoAuth())
	noError(t, err)
	c := Command()
	c.SetArgs([]string{"--config", file, "--data", t.TempDir(), "--log-level", "error"})
	done := make(chan error, 1)
	go func() { done <- c.ExecuteContext(t.Context()) }()
	t.Cleanup(func() {
		_ = s.driver.Close(context.Background())
		noError(t, <-done)
	})
	return s
}

// answer gives the rows of an auto-commit statement, or its error.
func (s *configured) answer(query string, options ...func(*neo4j.TransactionConfig)) string {
	ctx := s.t.Context()
	session := s.driver.NewSession(ctx, neo4j.SessionConfig{})
	defer func() { _ = session.Close(ctx) }()
	result, err := session.Run(ctx, query, nil, options...)
	records, err := neo4j.CollectWithContext(ctx, result, err)
	if err != nil {
		return err.Error()
	}
	var rows []any
	for _, r := range records {
		rows = append(rows, r.Values...)
	}
	return fmt.Sprint(rows)
}

func (s *configured) expect(query, want string) {
	s.t.Helper()
	if got := s.answer(query); !strings.Contains(got, want) {
		s.t.Errorf("%s: %.300s, want %.300s", query, got, want)
	}
}

func awaitText(t *testing.T, want string, get func() string) {
	t.Helper()
	for began, poll := time.Now(), time.Tick(50*time.Millisecond); ; <-poll {
		if got := get(); strings.Contains(got, want) {
			return
		} else if time.Since(began) > 90*time.Second {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func (s *configured) await(query, want string) {
	s.t.Helper()
	awaitText(s.t, want, func() string { return s.answer(query) })
}

// policyFolder makes the folder of an SSL policy that trusts its own certificate.
func policyFolder(t *testing.T) (string, tls.Certificate) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	noError(t, err)
	template := &x509.Certificate{NotAfter: time.Now().AddDate(500, 0, 0), IPAddresses: []net.IP{{127, 0, 0, 1}}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	noError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	noError(t, err)
	dir := t.TempDir()
	noError(t, os.Mkdir(dir+"/trusted", 0o700))
	for name, block := range map[string]*pem.Block{
		"public.crt": {Type: "CERTIFICATE", Bytes: certificate}, "trusted/a.crt": {Type: "CERTIFICATE", Bytes: certificate},
		"private.key": {Type: "PRIVATE KEY", Bytes: key},
	} {
		noError(t, os.WriteFile(dir+"/"+name, pem.EncodeToMemory(block), 0o600))
	}
	pair, err := tls.LoadX509KeyPair(dir+"/public.crt", dir+"/private.key")
	noError(t, err)
	return dir, pair
}

func TestClusterOfANeo4j5Configuration(t *testing.T) {
	addresses := []string{freeport.Address(t, "udp"), freeport.Address(t, "udp"), freeport.Address(t, "udp")}
	policy, _ := policyFolder(t)
	var s *configured
	for i, mode := range []string{"SECONDARY", "PRIMARY", "PRIMARY"} {
		s = startWith(t, "dbms.cluster.discovery.endpoints="+strings.Join(addresses, ","),
			"server.discovery.listen_address="+addresses[i], "initial.dbms.default_primaries_count=3",
			"server.cluster.system_database_mode="+mode, "dbms.cluster.minimum_initial_system_primaries_count=2",
			"initial.dbms.automatically_enable_free_servers=true",
			"dbms.ssl.policy.cluster.enabled=true", "dbms.ssl.policy.cluster.base_directory="+policy)
	}
	s.await("SHOW SERVERS YIELD state, health WHERE state = 'Enabled' AND health = 'Available' RETURN count(*)", "[3]")
	s.await("CREATE DATABASE orders IF NOT EXISTS", "[]")
	s.await("SHOW DATABASE orders YIELD role", "[primary primary primary]")
	s.await("SHOW DATABASE system YIELD role ORDER BY role", "[primary primary secondary]")
}

func TestSettingsOfStatements(t *testing.T) {
	s := startWith(t, "server.databases.default_to_read_only=true", "db.temporal.timezone=+05:30",
		"server.directories.import="+t.TempDir(), "apoc.export.file.enabled=true", "apoc.import.file.enabled=false",
		"dbms.import.csv.legacy_quote_escaping=false")
	s.await("CREATE ()", "WriteOnReadOnlyAccessDatabase")
	s.expect("SHOW DATABASES YIELD access", "[read-only read-write]")
	s.expect("CALL dbms.setConfigValue('server.databases.writable', 'neo4j')", "[]")
	s.await("CREATE ()", "[]")
	s.expect("RETURN toString(datetime('2020-01-01T10:00:01')), time().offset", "[2020-01-01T10:00:01+05:30 +05:30]")
	s.expect(`CALL apoc.export.csv.query('RETURN $a AS a', 'a.csv', {params: {a: 'D:\\'}}) YIELD done`, "[true]")
	s.expect("LOAD CSV WITH HEADERS FROM 'file:///a.csv' AS row RETURN row.a", `[D:\]`)
	s.expect("CALL apoc.import.json('a.csv')", "apoc.import.file.enabled")
}

func TestSettingsOfListeners(t *testing.T) {
	policy, pair := policyFolder(t)
	_, stranger := policyFolder(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0") // a server that opened Bolt or HTTP would not start
	noError(t, err)
	defer func() { _ = taken.Close() }()
	address, roots := freeport.Address(t, "tcp"), x509.NewCertPool()
	roots.AddCert(pair.Leaf)
	startWith(t, "server.http.enabled=false", "server.bolt.enabled=false", "server.https.enabled=true",
		"server.http.listen_address="+taken.Addr().String(), "server.bolt.listen_address="+taken.Addr().String(),
		"server.https.listen_address="+address, "dbms.ssl.policy.https.base_directory="+policy,
		"dbms.ssl.policy.https.client_auth=REQUIRE", "dbms.ssl.policy.https.tls_versions=TLSv1.3",
		"dbms.security.http_strict_transport_security=max-age=60")
	get := func(version uint16, own ...tls.Certificate) string {
		config := &tls.Config{RootCAs: roots, Certificates: own, MaxVersion: version}
		client := http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
		r, err := client.Get("https://" + address + "/ready")
		if err != nil {
			return "refused"
		}
		noError(t, r.Body.Close())
		return r.Status + " " + r.Header.Get("Strict-Transport-Security")
	}
	awaitText(t, "200 OK max-age=60", func() string { return get(0, pair) })
	for i, got := range []string{get(0), get(0, stranger), get(tls.VersionTLS12, pair)} {
		if got != "refused" {
			t.Errorf("client %d gets %s", i, got)
		}
	}
}
