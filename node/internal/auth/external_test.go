package auth

import (
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/internal/testing/golden"
	"graticule/internal/testing/idp"
	"graticule/node/internal/ldap"
	"graticule/node/internal/local"
	"graticule/node/internal/oidc"
	"graticule/status"
)

func TestGoldenPrincipal(t *testing.T) {
	p := Principal{
		Name: "jake", ID: "u1", Provider: "oidc-corp", Expires: time.Unix(1800000000, 0).UTC(),
		External: &External{Roles: []string{"reader"}, InCatalog: true, CatalogRoles: true, Link: "17"},
	}
	pinned := golden.Check(t, "principal.golden", golden.Bytes{Name: "principal", Data: p.Encode()})
	if read, err := DecodePrincipal(pinned[0].Data); err != nil || !reflect.DeepEqual(read, p) {
		t.Errorf("read as %+v (%v)", read, err)
	}
	if _, err := DecodePrincipal([]byte("{}")); err == nil {
		t.Error("an empty principal, which may do everything, is accepted")
	}
}

// providersFor returns an Authenticator without users, and its settings, in which ada is known to both providers.
func providersFor(t *testing.T) (*Authenticator, SignOn, *idp.Issuer) {
	machine, err := catalog.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	issuer := idp.NewIssuer(time.Hour, nil)
	directory := idp.NewDirectory(map[string]idp.Entry{
		"uid=ada,ou=users,dc=example,dc=com": {"objectclass": {"x"}, "uid": {"ada"}, "userpassword": {"pw"}, "memberof": {"cn=g"}},
		"cn=search":                          {"userpassword": {"pw"}},
	})
	t.Cleanup(func() { issuer.Close(); directory.Close() })
	n := &Authenticator{Deps: Deps{
		Resources: &local.Resources{Catalog: machine, Log: slog.New(slog.DiscardHandler)},
		Config:    Config{LoginsFailuresMax: 2, LoginsLockTime: time.Hour},
	}}
	n.Init()
	return n, SignOn{
		Authentication: []string{"oidc-corp", "ldap", "native"},
		OIDC:           map[string]oidc.Config{"corp": {DiscoveryURI: issuer.Discovery(), Audience: idp.Audience, GroupsClaim: "groups"}},
		LDAP: ldap.Config{
			Host: directory.Address, RoleMapping: "cn=g=directory", UseSystemAccount: true, SystemUsername: "cn=search", SystemPassword: "pw",
		},
	}, issuer
}

func TestWhoAssignsRoles(t *testing.T) {
	for authorization, want := range map[string]string{ // of a token, and of a password
		"native": "[] []", "oidc-corp": "[token] []", "ldap": "[directory] [directory]", "ldap,oidc-corp": "[token] [directory]",
	} {
		n, s, issuer := providersFor(t)
		s.Authorization = strings.Split(authorization, ",")
		if err := n.Configure(s); err != nil {
			t.Fatal(err)
		}
		byToken, err := n.LogInWithToken(t.Context(), issuer.Token("ada", idp.Claims{"groups": "token"}))
		byPassword, other := n.LogInWithPassword(t.Context(), "ada", "pw", "client")
		if err != nil || other != nil {
			t.Fatal(err, other)
		}
		if got := fmt.Sprint(byToken.External.Roles, byPassword.External.Roles); got != want {
			t.Errorf("%s: %s, want %s", authorization, got, want)
		}
		if g, err := n.Authorize(&byToken, ""); err != nil || g.DBMS("create_user") == nil {
			t.Errorf("before the roles are set up, an external user may do everything (%v)", err)
		}
	}
}

func TestChangedSettingsAndOldAnswersEndSessions(t *testing.T) {
	n, s, issuer := providersFor(t)
	s.LDAP.UseSystemAccount = false
	if err := n.Configure(s); err != nil {
		t.Fatal(err)
	}
	byToken, _ := n.LogInWithToken(t.Context(), issuer.Token("ada", nil))
	byPassword, _ := n.LogInWithPassword(t.Context(), "ada", "pw", "client")
	expired := func() string {
		_, first := n.Authorize(&byToken, "")
		_, second := n.Authorize(&byPassword, "")
		return fmt.Sprint(first != nil, second != nil)
	}
	got := expired()
	changed := s.OIDC["corp"]
	changed.RoleMapping = "a=b"
	s.OIDC = map[string]oidc.Config{"corp": changed}
	if err := n.Configure(s); err != nil {
		t.Fatal(err)
	}
	got += ", " + expired()
	byPassword.External.directory.expires = time.Now()
	if got += ", " + expired(); got != "false false, true false, true true" {
		t.Errorf("expired: %s", got)
	}
}

func TestGuessesAtTheDirectoryAreLockedOut(t *testing.T) {
	n, s, _ := providersFor(t)
	if err := n.Configure(s); err != nil {
		t.Fatal(err)
	}
	var err error
	for _, password := range []string{"a", "b", "pw"} {
		_, err = n.LogInWithPassword(t.Context(), "ada", password, "client")
	}
	if e := status.As(err); e == nil || e.Code != status.AuthenticationRateLimit {
		t.Errorf("got %v", err)
	}
}

func TestSpellingsOfANameShareTheirLockout(t *testing.T) {
	n, s, _ := providersFor(t)
	if err := n.Configure(s); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"ADA", " \uff41da"} {
		_, _ = n.LogInWithPassword(t.Context(), name, "guess", "client")
	}
	if _, err := n.LogInWithPassword(t.Context(), "Ada", "pw", "client"); err == nil || status.As(err).Code != status.AuthenticationRateLimit {
		t.Errorf("after two guesses: %v", err)
	}
}
