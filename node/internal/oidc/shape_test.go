package oidc

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"graticule/internal/testing/idp"
)

func TestCostlyTokensAreRefusedBeforeTheyAreDecoded(t *testing.T) {
	nested, many := strings.Repeat("[", 9000)+strings.Repeat("]", 9000), ""
	for i := range claimsMax + 1 {
		many += fmt.Sprintf(`"%d":0,`, i)
	}
	for _, c := range []struct {
		header, payload string
		refused         bool
	}{
		{`"x":` + nested, `"a":0`, true},
		{`"x":[` + strings.Repeat("0,", 200) + `0]`, `"a":0`, true},
		{`"x":0`, `"aud":` + nested, true},
		{`"x":0`, many + `"a":0`, true},
		{`"x":"\"` + nested + `"`, `"groups":[` + strings.Repeat(`"g",`, 5000) + `"g"]`, false},
	} {
		encode := func(members string) string { return base64.RawURLEncoding.EncodeToString([]byte("{" + members + "}")) }
		if _, err := Parse(encode(`"alg":"RS256",`+c.header) + "." + encode(c.payload) + ".AAAA"); (err != nil) != c.refused {
			t.Errorf("%.20s %.20s: %v", c.header, c.payload, err)
		}
	}
}

func TestTokensForOtherPurposesAreRefused(t *testing.T) {
	t.Parallel()
	issuer, p := start(t, nil)
	wantError(t, "logout", p, issuer.Token("ada", idp.Claims{"events": idp.Claims{logoutEvent: idp.Claims{}}}), ErrInvalid)
	wantError(t, "key-bound", p, issuer.Token("ada", idp.Claims{"cnf": idp.Claims{"jkt": "x"}}), ErrInvalid)
	wantError(t, "a claim of the same name", p, issuer.Token("ada", idp.Claims{"events": []string{"concerts"}}), nil)
	for kind, refused := range map[string]bool{"logout+jwt": true, "application/Logout+JWT": true, "at+jwt": false} {
		token, err := Parse(base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"RS256","typ":"`+kind+`"}`)) + ".e30.AAAA")
		if err != nil || (token.checkPurpose() != nil) != refused {
			t.Errorf("typ %s: %v", kind, err)
		}
	}
}

func TestTheSubjectOfUserInfo(t *testing.T) {
	okta := &Token{claims: claims{"uid": []byte(`"00u1"`)}}
	okta.registered.Subject = "kim@example.com"
	plain := &Token{registered: okta.registered}
	if !okta.isAbout("00u1") || !okta.isAbout("kim@example.com") || okta.isAbout("00u2") || plain.isAbout("") {
		t.Error("the user info must be about the token's sub or uid")
	}
}
