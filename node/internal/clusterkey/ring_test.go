package clusterkey

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"graticule/transport"
)

func open(t *testing.T, cfg Config) *Ring {
	t.Helper()
	if cfg.File == "" {
		cfg.File = filepath.Join(t.TempDir(), "cluster-key")
	}
	cfg.Logger = slog.New(slog.DiscardHandler)
	r, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// levelOne returns the key of a server of format level 1: it names none, and answers everybody.
func levelOne(t *testing.T, secret string) []transport.Key {
	t.Helper()
	seed, err := transport.SecretSeed(secret)
	if err != nil {
		t.Fatal(err)
	}
	return []transport.Key{{Seed: seed, Unnamed: true, Fallback: func(netip.Addr) bool { return true }}}
}

func connects(t *testing.T, from, to []transport.Key) bool {
	t.Helper()
	listen := func(server string, keys []transport.Key) *transport.Endpoint {
		id, err := transport.NewKeyring(t.TempDir(), server, keys)
		if err != nil {
			t.Fatal(err)
		}
		e, err := transport.Listen(transport.Config{Server: server, Listen: "127.0.0.1:0", Identity: id})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = e.Close() })
		e.Handle(transport.Admin, func(_ context.Context, _ []byte, c transport.Conn) { _ = c.Close() })
		return e
	}
	c, err := listen("a", from).Dial(t.Context(), listen("b", to).Addr(), "b", transport.Admin, nil)
	if err == nil {
		_, err = io.ReadAll(c)
	}
	if err != nil && !errors.Is(err, transport.ErrUntrusted) {
		t.Fatal(err)
	}
	return err == nil
}

func TestWhoConnects(t *testing.T) {
	const long, other = "a secret that is long enough", "another secret that is long enough"
	keys := func(cfg Config) []transport.Key { return open(t, cfg).Keys() }
	password, existing := keys(Config{Password: "one"}), keys(Config{Password: "one", Existing: true})
	bare, short := keys(Config{}), keys(Config{Secret: "short"})
	rotating := keys(Config{Secret: other, AcceptedSecret: long})
	for name, c := range map[string]struct {
		a, b []transport.Key
		want bool
	}{
		"one password":            {password, existing, true},
		"two passwords":           {password, keys(Config{Password: "two"}), false},
		"password and nothing":    {password, bare, false},
		"nothing, on loopback":    {bare, bare, true},
		"existing and level 1":    {existing, levelOne(t, builtInSecret), true},
		"secret and level 1":      {keys(Config{Secret: long}), levelOne(t, long), true},
		"short secret, level 1":   {short, levelOne(t, "short"), true},
		"secret and built-in key": {short, bare, false},
		"rotating and old":        {rotating, keys(Config{Secret: long}), true},
		"rotating and new":        {rotating, keys(Config{Secret: other}), true},
	} {
		if there, back := connects(t, c.a, c.b), connects(t, c.b, c.a); there != c.want || back != c.want {
			t.Errorf("%s: %v and %v, want %v", name, there, back, c.want)
		}
	}
}

func TestAnUpgradedClusterShowsStrangersNoCertificate(t *testing.T) {
	r := open(t, Config{Secret: "short"})
	r.Attach(Cluster{Upgraded: func() bool { return true }})
	dialer := levelOne(t, "short")
	dialer[0].Trust = func() bool { t.Error("a certificate was shown"); return true }
	if connects(t, dialer, r.Keys()) || !connects(t, r.Keys(), r.Keys()) {
		t.Error("only a dialer that names the key should connect")
	}
}

func TestANewServerJoinsAClusterOnTheBuiltInKey(t *testing.T) {
	r, old := open(t, Config{Password: "one", Seeds: []string{"127.0.0.1:1"}}), levelOne(t, builtInSecret)
	if connects(t, old, r.Keys()) {
		t.Error("a server that was not dialed made this one accept the built-in key")
	}
	if !connects(t, r.Keys(), old) || !connects(t, old, open(t, r.cfg).Keys()) {
		t.Error("the built-in key of a seed should be accepted, also after a restart")
	}
}

func TestTheBuiltInKeyIsAcceptedByAddress(t *testing.T) {
	r := open(t, Config{Seeds: []string{"192.0.2.1:6000", "seed.test:6000", "gone.test:6000"}})
	r.Attach(Cluster{Addresses: func() []string { return []string{"[2001:db8::1]:6000", ""} }})
	r.hosts.lookup = func(_ context.Context, host string) ([]netip.Addr, error) {
		if host != "seed.test" {
			return nil, errors.New("no such host")
		}
		return []netip.Addr{netip.MustParseAddr("::ffff:192.0.2.2")}, nil
	}
	for ip, want := range map[string]bool{
		"127.0.0.1": true, "::1": true, "192.0.2.1": true, "192.0.2.2": true, "2001:db8::1": true,
		"192.0.2.3": false, "2001:db8::2": false,
	} {
		if got := r.Keys()[0].Fallback(netip.MustParseAddr(ip)); got != want {
			t.Errorf("%s: %v", ip, got)
		}
	}
}

// The golden file pins the derivation as well as the format.
func TestTheKeyFile(t *testing.T) {
	r := open(t, Config{Password: "correct horse"})
	got, _ := os.ReadFile(r.cfg.File)
	if want, err := os.ReadFile("testdata/cluster-key-v1.golden"); err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %q, want %q (%v)", got, want, err)
	}
	for _, password := range []string{"", "changed"} {
		again := open(t, Config{File: r.cfg.File, Password: password, Existing: true})
		if len(again.Keys()) != 1 || !bytes.Equal(again.Keys()[0].Seed, r.Keys()[0].Seed) {
			t.Errorf("a restart with the password %q changes the keys", password)
		}
	}
	if err := os.WriteFile(r.cfg.File, bytes.Replace(got, []byte(refused), []byte(accepted), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(r.cfg); err == nil || !strings.Contains(err.Error(), r.cfg.File) {
		t.Errorf("a damaged file: %v", err)
	}
}

func FuzzDecodeState(f *testing.F) {
	f.Add(state{refused, strings.Repeat("k", seedSize)}.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, ok := decodeState(b); ok && len(s.seed) != seedSize {
			t.Errorf("accepted %q", b)
		}
	})
}
