package auth

import (
	"context"
	"errors"
	"strings"
	"testing"

	"graticule/internal/testing/idp"
	"graticule/node/internal/oidc"
	"graticule/status"
)

func TestTheOldestLoginMakesRoom(t *testing.T) {
	var p pendingLogins
	const size = 60 << 10
	var waiting []context.Context
	for range 1000 {
		ctx, leave := p.enter(t.Context(), size)
		defer leave()
		waiting = append(waiting, ctx)
	}
	kept := pendingBytesMax / (loginBytes + credentialCopies*size)
	for i, ctx := range waiting {
		if crowded := errors.Is(context.Cause(ctx), errCrowdedOut); crowded != (i < len(waiting)-kept) {
			t.Fatalf("login %d is given up: %v", i, crowded)
		}
	}
}

func TestALoginLeavesTheQueueForTheHash(t *testing.T) {
	n, _, _ := providersFor(t)
	if err := n.Configure(SignOn{}); err != nil {
		t.Fatal(err)
	}
	n.hashing <- struct{}{}
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errCrowdedOut)
	_, err := n.LogInWithPassword(ctx, "ada", "pw", "client")
	if e := status.As(err); e == nil || e.Code != LoginsCrowded || n.pending.bytes != 0 || len(n.locks.failed) != 0 {
		t.Errorf("%v, with %d bytes pending and %d failures counted", err, n.pending.bytes, len(n.locks.failed))
	}
	if _, err = n.LogInWithPassword(t.Context(), strings.Repeat("x", 2000), "pw", "client"); status.As(err).Code != status.Unauthorized {
		t.Errorf("a long name: %v", err)
	}
}

func TestTokensThatSayTooLittle(t *testing.T) {
	overage := idp.Claims{"email": "a@x", "email_verified": true, "_claim_names": idp.Claims{"groups": "src1"}}
	for _, c := range []struct {
		what, authorization string
		linked              bool
		claims              idp.Claims
		want                error
	}{
		{"overage", "oidc-corp", false, overage, errGroupsWithheld},
		{"overage of groups that are not used", "native", false, overage, nil},
		{"hasgroups", "oidc-corp", false, idp.Claims{"email": "a@x", "hasgroups": true}, errGroupsWithheld},
		{"another claim elsewhere", "oidc-corp", false, idp.Claims{"email": "a@x", "_claim_names": idp.Claims{"x": "s"}}, nil},
		{"verified", "native", true, idp.Claims{"email": "a@x", "email_verified": "true"}, errNotLinked},
		{"verified by Entra ID", "native", true, idp.Claims{"email": "a@x", "xms_edov": true}, errNotLinked},
		{"unverified", "native", true, idp.Claims{"email": "a@x", "email_verified": false}, errUnverified},
		{"not said", "native", true, idp.Claims{"email": "a@x"}, errUnverified},
		{"unverified without links", "oidc-corp", false, idp.Claims{"email": "a@x", "email_verified": false}, nil},
		{"unverified for the directory", "ldap", false, idp.Claims{"email": "ada", "email_verified": false}, errUnverified},
	} {
		n, s, issuer := providersFor(t)
		corp := s.OIDC["corp"]
		corp.UsernameClaim = "email"
		s.OIDC, s.Authorization, s.RequireLocalUser = map[string]oidc.Config{"corp": corp}, []string{c.authorization}, c.linked
		if err := n.Configure(s); err != nil {
			t.Fatal(err)
		}
		_, err := n.LogInWithToken(t.Context(), issuer.Token("ada", c.claims))
		if refusal, ok := errors.AsType[*LoginError](err); ok {
			err = refusal.Reason
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.what, err, c.want)
		}
	}
}

func TestOnlyASuccessfulLoginNotifies(t *testing.T) {
	n, s, issuer := providersFor(t)
	if err := n.Configure(s); err != nil {
		t.Fatal(err)
	}
	logins := 0
	ctx := OnLogin(t.Context(), func() { logins++ })
	if _, err := n.LogInWithToken(ctx, "forged"); err == nil || logins != 0 {
		t.Errorf("a forged token: %v, %d logins", err, logins)
	}
	if _, err := n.LogInWithToken(ctx, issuer.Token("ada", nil)); err != nil || logins != 1 {
		t.Errorf("a valid token: %v, %d logins", err, logins)
	}
}
