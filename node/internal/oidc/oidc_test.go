package oidc

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"graticule/internal/testing/golden"
	"graticule/internal/testing/idp"
)

func start(t testing.TB, change func(*Config)) (*idp.Issuer, *Provider) {
	t.Helper()
	issuer := idp.NewIssuer(time.Hour, map[string]idp.Account{"ada": {Groups: []string{"staff"}}})
	t.Cleanup(issuer.Close)
	cfg := Config{DiscoveryURI: issuer.Discovery(), Audience: "unused, " + idp.Audience, GroupsClaim: "groups"}
	if change != nil {
		change(&cfg)
	}
	p, err := New("corp", cfg, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return issuer, p
}

func verify(t testing.TB, p *Provider, text string) (Identity, error) {
	token, err := Parse(text)
	if err != nil {
		return Identity{}, err
	}
	return p.Verify(t.Context(), token)
}

func wantError(t *testing.T, what string, p *Provider, token string, want error) {
	t.Helper()
	if _, err := verify(t, p, token); !errors.Is(err, want) || err != nil && strings.Contains(err.Error(), token) {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func TestBadTokensAreRefused(t *testing.T) {
	t.Parallel()
	issuer, p := start(t, nil)
	wantError(t, "good", p, issuer.Token("ada", nil), nil)
	for fault, token := range issuer.BadTokens() {
		want := ErrInvalid
		if fault == "expired" {
			want = ErrExpired
		}
		wantError(t, fault, p, token, want)
	}
	wantError(t, "claims in capitals", p, issuer.Token("ada", idp.Claims{"aud": "x", "AUD": idp.Audience}), ErrInvalid)
	wantError(t, "too long", p, issuer.Token("ada", idp.Claims{"x": strings.Repeat("x", TokenMax)}), ErrInvalid)
}

func TestNamesAndRoles(t *testing.T) {
	t.Parallel()
	claims := idp.Claims{
		"groups": []string{"b", "a", "b"}, "one": "a", "mail": "a@x", "https://x.y/roles": []string{"c"},
		"realm": idp.Claims{"roles": []string{"d"}},
	}
	for _, c := range []struct {
		want   string
		change func(*Config)
	}{
		{"ada [a b]", nil},
		{"a@x [a]", func(c *Config) { c.UsernameClaim, c.GroupsClaim = "mail", "one" }},
		{"ada []", func(c *Config) { c.GroupsClaim = "" }},
		{"ada []", func(c *Config) { c.GroupsClaim = "absent" }},
		{"ada [c]", func(c *Config) { c.GroupsClaim = "https://x.y/roles" }},
		{"ada [d]", func(c *Config) { c.GroupsClaim = "realm.roles" }},
		{"ada [editor reader]", func(c *Config) { c.RoleMapping = "a=reader,editor;z=admin" }},
		{"ada [staff]", func(c *Config) { c.GroupsFromUserInfo = true }},
		{"ada@example.com [a b]", func(c *Config) { c.UsernameClaim, c.UsernameFromUserInfo = "email", true }},
	} {
		issuer, p := start(t, c.change)
		id, err := verify(t, p, issuer.Token("ada", claims))
		if got := fmt.Sprint(id.Name, " ", id.Roles); got != c.want {
			t.Errorf("%s (%v), want %s", got, err, c.want)
		}
	}
}

func TestUserInfoIsCachedAndMayRefuse(t *testing.T) {
	t.Parallel()
	issuer, p := start(t, func(c *Config) { c.GroupsFromUserInfo = true })
	token := issuer.Token("ada", nil)
	wantError(t, "first", p, token, nil)
	wantError(t, "unknown there", p, issuer.Token("bob", nil), ErrInvalid)
	issuer.Down.Store(true)
	wantError(t, "cached", p, token, nil)
	wantError(t, "not cached", p, issuer.Token("ada", idp.Claims{"jti": "2"}), ErrUnavailable)
}

func TestRotationAndOutage(t *testing.T) {
	t.Parallel()
	issuer, p := start(t, nil)
	first := issuer.Token("ada", nil)
	wantError(t, "first key", p, first, nil)
	issuer.Rotate(true)
	second := issuer.Token("ada", nil)
	wantError(t, "second key", p, second, nil)

	issuer.Down.Store(true)
	issuer.Rotate(false)
	third := issuer.Token("ada", nil)
	wantError(t, "unknown key during the outage", p, third, ErrUnavailable)
	wantError(t, "cached key during the outage", p, first, nil)
	cfg := p.Config()
	cfg.RoleMapping = "a=b"
	changed, _ := New("corp", cfg, nil)
	changed.Inherit(p)
	wantError(t, "after a change of settings", changed, second, nil)

	issuer.Down.Store(false)
	wantError(t, "third key", p, third, nil)
	wantError(t, "withdrawn key", p, first, ErrInvalid)
}

func TestUnknownKeysShareFetches(t *testing.T) {
	t.Parallel()
	issuer, p := start(t, nil)
	token := issuer.Token("ada", nil)
	issuer.Rotate(false)
	began := time.Now()
	var logins sync.WaitGroup
	for range 200 {
		logins.Go(func() { wantError(t, "withdrawn key", p, token, ErrInvalid) })
	}
	logins.Wait()
	if n, most := issuer.Requests.Load(), int64(time.Since(began)/fetchSpacing)+1; n > most {
		t.Errorf("%d fetches, want at most %d", n, most)
	}
}

func TestPlainHTTPStaysOnLoopback(t *testing.T) {
	t.Parallel()
	for address, ok := range map[string]bool{
		"https://idp.example/keys": true, "http://localhost:1/keys": true, "http://127.0.0.2:1": true, "http://[::1]:1": true,
		"http://idp.example/keys": false, "http://localhost.example": false, "http://localhost@idp.example": false,
		"file:///keys": false, "idp.example": false,
	} {
		if _, err := New("corp", Config{Audience: "a", Issuer: "i", JWKSURI: address}, nil); (err == nil) != ok {
			t.Errorf("%s: %v", address, err)
		}
	}
	for _, answer := range []http.HandlerFunc{
		func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://idp.example/", http.StatusFound)
		},
		func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprint(w, `{"issuer": "i", "jwks_uri": "http://idp.example/"}`)
		},
	} {
		p, _ := New("corp", Config{Audience: "a", DiscoveryURI: "http://localhost/"}, nil)
		p.client.Transport = inMemory{t, answer}
		if err := p.Refresh(t.Context()); err == nil || !strings.Contains(err.Error(), "only on loopback") {
			t.Errorf("got %v", err)
		}
	}
}

// inMemory answers requests without a network.
type inMemory struct {
	t *testing.T
	http.Handler
}

func (m inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host != "localhost" {
		m.t.Errorf("a request for %s", r.URL)
	}
	w := httptest.NewRecorder()
	m.ServeHTTP(w, r)
	return w.Result(), nil
}

func FuzzVerify(f *testing.F) {
	issuer, p := start(f, nil)
	if err := p.Refresh(f.Context()); err != nil {
		f.Fatal(err)
	}
	good := issuer.Token("ada", nil)
	f.Add(good)
	f.Fuzz(func(t *testing.T, text string) {
		if token, err := Parse(text); err == nil {
			token.claims.list("a.b")
			if ok, _ := p.known.Load().verify(token); ok && token.claims.text("sub") != "ada" {
				t.Error("a forged token is verified")
			}
		}
	})
}

func TestSavedKeysServeOnlyWhileTheProviderIsDown(t *testing.T) {
	t.Parallel()
	issuer, first := start(t, nil)
	token := issuer.Token("ada", nil)
	wantError(t, "before the restart", first, token, nil)
	saved := first.Unsaved()
	if first.Unsaved() != nil {
		t.Error("keys are to be saved twice")
	}
	restarted := func(cfg Config) *Provider {
		p, err := New("corp", cfg, nil)
		if err == nil {
			err = p.Restore(saved)
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		return p
	}
	issuer.Down.Store(true)
	wantError(t, "down", restarted(first.cfg), token, nil)
	wantError(t, "down and forged", restarted(first.cfg), issuer.BadTokens()["altered after signing"], ErrInvalid)
	moved := first.cfg
	moved.DiscoveryURI += "?other"
	wantError(t, "another source", restarted(moved), token, ErrUnavailable)

	issuer.Down.Store(false)
	issuer.Rotate(false)
	p := restarted(first.cfg)
	wantError(t, "withdrawn meanwhile", p, token, ErrInvalid)
	issuer.Down.Store(true)
	wantError(t, "withdrawn, and then down", p, token, ErrUnavailable)
	for _, damaged := range [][]byte{nil, saved[:len(saved)/2], []byte("[]")} {
		if p.Restore(damaged) == nil {
			t.Errorf("%q is accepted", damaged)
		}
	}
}

func TestGoldenSavedKeys(t *testing.T) {
	p, err := New("corp", Config{DiscoveryURI: "https://id.example.com/discovery", Audience: "a"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public()
	known := &metadata{endpoints: endpoints{Issuer: "https://id.example.com", JWKS: "https://id.example.com/keys"}}
	known.add(jose.JSONWebKey{Key: key, KeyID: "1"})
	p.known.Store(known)
	p.unsaved.Store(true)
	pinned := golden.Check(t, "signing-keys.golden", golden.Bytes{Name: "keys", Data: p.Unsaved()})
	if err := p.Restore(pinned[0].Data); err != nil {
		t.Fatal(err)
	}
	if read := p.restored.Load(); read.endpoints != known.endpoints || !reflect.DeepEqual(read.keys[0].Key, key) {
		t.Errorf("read as %+v", read)
	}
}
