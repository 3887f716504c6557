package auth

import (
	"reflect"
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/node/internal/oidc"
)

func TestGoldenPrincipalOfTheDirectory(t *testing.T) {
	p := Principal{Name: "ada", ID: "ldap:ada", Provider: ProviderLDAP, External: &External{
		Roles: []string{"reader"}, DN: "uid=ada,dc=example", AnswerExpires: time.Unix(1800000000, 0).UTC(),
	}}
	pinned := golden.Check(t, "principal4.golden", golden.Bytes{Name: "principal", Data: p.Encode()})
	if read, err := DecodePrincipal(pinned[0].Data); err != nil || !reflect.DeepEqual(read, p) {
		t.Errorf("read as %+v (%v)", read, err)
	}
}

// jobOf returns the principal that a job has which p has submitted through another server.
func jobOf(t *testing.T, executor *Authenticator, p Principal) Principal {
	t.Helper()
	p, err := DecodePrincipal(p.Encode())
	for range 2 {
		if err == nil {
			_, err = executor.Authorize(&p, "")
		}
	}
	if err != nil {
		t.Fatalf("the executor refuses what the gateway has checked: %v", err)
	}
	return p.Unattended()
}

func TestTheExecutorChecksTheUserOfAJob(t *testing.T) {
	n, s, issuer := providersFor(t)
	valid := func(p Principal) bool { _, err := n.Authorize(&p, ""); return err == nil }
	configure := func() {
		if err := n.Configure(s); err != nil {
			t.Fatal(err)
		}
	}
	configure()
	ada, _ := n.LogInWithPassword(t.Context(), "ada", "pw", "client")
	deleted := Principal{Name: "gone", ID: "ldap:gone", Provider: ProviderLDAP, External: ada.External}
	if !valid(jobOf(t, n, ada)) || valid(jobOf(t, n, deleted)) {
		t.Error("a job must last as long as its user's entry")
	}

	byToken, _ := n.LogInWithToken(t.Context(), issuer.Token("ada", nil))
	job := jobOf(t, n, byToken)
	before, changed := valid(job), s.OIDC["corp"]
	changed.Audience = "other"
	s.OIDC, s.LDAP.UseSystemAccount = map[string]oidc.Config{"corp": changed}, false
	configure()
	if !before || valid(job) {
		t.Error("a job must last as long as its provider's settings")
	}

	before = valid(jobOf(t, n, ada))
	ada.External.AnswerExpires = time.Now().Add(-time.Second)
	if !before || valid(jobOf(t, n, ada)) {
		t.Error("without a system account, a job must last as long as the directory's answer")
	}
}
