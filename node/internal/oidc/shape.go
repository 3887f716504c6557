package oidc

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

// Limits of a token's JSON. Anybody can send one, and it stays decoded while keys are fetched.
const (
	depthMax        = 32
	headerValuesMax = 100
	claimsMax       = 1000
	audienceMax     = 8 << 10 // bytes of the claim aud, which is decoded at once
)

// checkShape refuses a token that would take much more memory than its text.
func checkShape(text string) error {
	header, rest, _ := strings.Cut(text, ".")
	payload, _, _ := strings.Cut(rest, ".")
	if depth, values, _ := measure(header); depth > depthMax || values > headerValuesMax {
		return fmt.Errorf("%w: its header has more than %d values, or %d levels", ErrInvalid, headerValuesMax, depthMax)
	}
	if depth, _, members := measure(payload); depth > depthMax || members > claimsMax {
		return fmt.Errorf("%w: it has more than %d claims, or %d levels", ErrInvalid, claimsMax, depthMax)
	}
	return nil
}

// measure returns the depth of a part's JSON, its values at all levels, and its members at the top.
func measure(part string) (deepest, values, members int) {
	text, _ := base64.RawURLEncoding.DecodeString(strings.TrimRight(part, "=")) // the parser refuses the rest
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth, values = depth+1, values+1
			deepest = max(deepest, depth)
		case c == '}' || c == ']':
			depth--
		case c == ',':
			values++
		case c == ':' && depth == 1:
			members++
		}
	}
	return deepest, values, members
}

// checkPurpose refuses a token that its provider has signed for something else than logging in its bearer.
func (t *Token) checkPurpose() error {
	kind, _ := t.signed.Signatures[0].Header.ExtraHeaders[jose.HeaderType].(string)
	kind = strings.TrimPrefix(strings.ToLower(kind), "application/")
	switch {
	case slices.Contains([]string{"logout+jwt", "secevent+jwt"}, kind), t.claims.member("events", logoutEvent):
		return fmt.Errorf("%w: it is a logout token or another event", ErrInvalid)
	case t.claims.has("cnf"):
		return fmt.Errorf("%w: it is bound to a key (cnf), and its sender cannot prove to hold that", ErrInvalid)
	}
	return nil
}

const logoutEvent = "http://schemas.openid.net/event/backchannel-logout"

func (c claims) has(name string) bool { return c[name] != nil && string(c[name]) != "null" }

// member reports whether a claim is an object with a key.
func (c claims) member(name, key string) bool {
	var inner claims
	return c.has(name) && json.Unmarshal(c[name], &inner) == nil && inner[key] != nil
}

// flag reads a boolean claim, which some providers send as a string.
func (c claims) flag(name string) (value, present bool) {
	return strings.EqualFold(strings.Trim(string(c[name]), `"`), "true"), c.has(name)
}

// withholds reports whether the provider has left out a claim that is too long. Entra ID then points to its own API
// (OpenID Connect Core 5.6.2), or only says "hasgroups".
func (c claims) withholds(path string) bool {
	path = strings.TrimPrefix(path, "$.")
	first, _, _ := strings.Cut(path, ".")
	more, _ := c.flag("hasgroups")
	return path != "" && (c.member("_claim_names", path) || c.member("_claim_names", first) || more && path == "groups")
}

// Address says whether a user's name is an email address that the provider has verified.
type Address uint8

// The kinds of names.
const (
	NoAddress         Address = iota
	VerifiedAddress           // the provider says so
	UnverifiedAddress         // the provider says that it is not
	UnknownAddress            // the provider does not say
)

// addressOf describes the name in a claim.
func (c claims) addressOf(path string) Address {
	if strings.TrimPrefix(path, "$.") != "email" {
		return NoAddress
	}
	for _, name := range []string{"email_verified", "xms_edov"} { // the second is Entra ID's
		if verified, present := c.flag(name); verified {
			return VerifiedAddress
		} else if present {
			return UnverifiedAddress
		}
	}
	return UnknownAddress
}
