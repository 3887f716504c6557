package oidc

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"
)

const (
	// TokenMax is the most bytes that a token may have.
	TokenMax = 60 << 10
	// clockSkew is how far a provider's clock may be ahead. Expiry has no such allowance.
	clockSkew = 30 * time.Second
	expiryMax = 253402300799 // the end of the year 9999
)

var (
	// ErrInvalid means that a token is refused for any reason but its age.
	ErrInvalid = errors.New("invalid token")
	// ErrForeign is the ErrInvalid of a token that may be meant for another provider.
	ErrForeign = fmt.Errorf("%w: wrong issuer or audience", ErrInvalid)
	// ErrExpired means that an otherwise valid token has expired.
	ErrExpired = errors.New("the token has expired")
)

// algorithms are asymmetric, so that a published key cannot sign.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// Token is a parsed JSON Web Token that nobody has verified.
type Token struct {
	text       string
	signed     *jose.JSONWebSignature
	registered jwt.Claims
	claims     claims
}

// Parse reads a signed token in compact form.
func Parse(text string) (*Token, error) {
	if len(text) > TokenMax {
		return nil, fmt.Errorf("%w: longer than %d bytes", ErrInvalid, TokenMax)
	}
	if err := checkShape(text); err != nil {
		return nil, err
	}
	signed, err := jose.ParseSignedCompact(text, algorithms)
	if _, is := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); is {
		return nil, fmt.Errorf("%w: the signature algorithm is not allowed", ErrInvalid)
	} else if err != nil { // its text may quote the token
		return nil, fmt.Errorf("%w: not a signed JSON Web Token", ErrInvalid)
	}
	t, payload := &Token{text: text, signed: signed}, signed.UnsafePayloadWithoutVerification()
	if json.Unmarshal(payload, &t.claims) != nil || len(t.claims["aud"]) > audienceMax || t.claims.registered(&t.registered) != nil {
		return nil, fmt.Errorf("%w: malformed claims", ErrInvalid)
	}
	return t, nil
}

// Identity is what a verified token says.
type Identity struct {
	Name    string
	Address Address
	Roles   []string // sorted
	// GroupsWithheld means that the user has groups which the provider has not named, so Roles is incomplete.
	GroupsWithheld bool
	Expires        time.Time
}

// Discovered reports whether the provider's issuer is known, so that it recognizes foreign tokens without a fetch.
func (p *Provider) Discovered() bool { return p.known.Load().Issuer != "" }

// Verify checks a token. With ErrExpired it also returns the name, if the token has it.
func (p *Provider) Verify(ctx context.Context, t *Token) (Identity, error) {
	if err := p.checkOrigin(ctx, t); err != nil {
		return Identity{}, err
	}
	if err := t.checkPurpose(); err != nil {
		return Identity{}, err
	}
	nameClaim, now := cmp.Or(p.cfg.UsernameClaim, "sub"), time.Now()
	id := Identity{Name: t.claims.text(nameClaim), Expires: t.registered.Expiry.Time().UTC()}
	switch latest := now.Add(clockSkew); {
	case t.registered.Expiry == nil:
		return Identity{}, fmt.Errorf("%w: it has no expiry", ErrInvalid)
	case int64(*t.registered.Expiry) > expiryMax: // probably in milliseconds
		return Identity{}, fmt.Errorf("%w: its expiry is out of range", ErrInvalid)
	case t.registered.NotBefore.Time().After(latest), t.registered.IssuedAt.Time().After(latest):
		return Identity{}, fmt.Errorf("%w: it is not valid yet", ErrInvalid)
	case !now.Before(id.Expires):
		return Identity{Name: id.Name}, ErrExpired
	}
	groups := t.claims
	id.Address = t.claims.addressOf(nameClaim)
	if p.cfg.usesUserInfo() {
		info, err := p.userInfo(ctx, t)
		if err != nil {
			return Identity{}, err
		}
		if p.cfg.UsernameFromUserInfo {
			id.Name, id.Address = info.text(nameClaim), info.addressOf(nameClaim)
		}
		if p.cfg.GroupsFromUserInfo {
			groups = info
		}
	}
	if id.Name == "" {
		return Identity{}, fmt.Errorf("%w: the claim %q is missing or not a string", ErrInvalid, nameClaim)
	}
	names, ok := groups.list(p.cfg.GroupsClaim)
	if !ok { // ignoring it could drop a role with a DENY
		return Identity{}, fmt.Errorf("%w: the claim %q is not a string or a list of strings", ErrInvalid, p.cfg.GroupsClaim)
	}
	id.GroupsWithheld = groups.withholds(p.cfg.GroupsClaim) || len(names) == 0 && t.claims.withholds(p.cfg.GroupsClaim)
	if len(p.roles) > 0 {
		id.Roles = p.roles.Roles(names)
	} else {
		id.Roles = slices.Compact(slices.Sorted(slices.Values(names)))
	}
	return id, nil
}

// checkOrigin checks the audience, the issuer and the signature.
func (p *Provider) checkOrigin(ctx context.Context, t *Token) error {
	if !slices.ContainsFunc(p.audiences, t.registered.Audience.Contains) {
		return ErrForeign
	}
	known := p.known.Load()
	if known.Issuer != "" && known.Issuer != t.registered.Issuer {
		return ErrForeign
	}
	verified, keyKnown := known.verify(t)
	if verified {
		return nil
	}
	var failed error
	if keyKnown { // most likely forged, but some providers keep the id when they replace a key
		_ = p.refreshAfter(ctx, time.Now().Add(-fetchSpacing))
	} else {
		failed = p.Refresh(ctx) // its failure may bring the keys from before a restart
	}
	known = p.known.Load()
	verified, keyKnown = known.verify(t)
	switch {
	case known.Issuer != "" && known.Issuer != t.registered.Issuer:
		return ErrForeign
	case verified:
		return nil
	case failed != nil && !keyKnown:
		return failed
	}
	return fmt.Errorf("%w: no key of the provider matches its signature", ErrInvalid)
}

// verify also reports whether the token names a key that is known.
func (m *metadata) verify(t *Token) (verified, keyKnown bool) {
	header := t.signed.Signatures[0].Header
	for _, key := range m.keys {
		if header.KeyID != "" && key.KeyID != header.KeyID {
			continue
		}
		keyKnown = keyKnown || header.KeyID != ""
		if key.Algorithm != "" && key.Algorithm != header.Algorithm {
			continue
		}
		if _, err := t.signed.Verify(key.Key); err == nil {
			return true, true
		}
	}
	return false, keyKnown
}

// claims are those of a token or of the user info. Their names are case-sensitive, unlike the fields of a struct.
type claims map[string]json.RawMessage

func (c claims) registered(out *jwt.Claims) error {
	for name, field := range map[string]any{
		"iss": &out.Issuer, "sub": &out.Subject, "aud": &out.Audience,
		"exp": &out.Expiry, "nbf": &out.NotBefore, "iat": &out.IssuedAt,
	} {
		if raw, ok := c[name]; ok {
			if err := json.Unmarshal(raw, field); err != nil {
				return err
			}
		}
	}
	return nil
}

// find returns a claim by its name or else by a path such as realm_access.roles; nil if there is none.
func (c claims) find(path string) json.RawMessage {
	if raw, ok := c[path]; ok {
		return raw
	}
	first, rest, nested := strings.Cut(strings.TrimPrefix(path, "$."), ".")
	if !nested {
		return c[first]
	}
	var inner claims
	if json.Unmarshal(c[first], &inner) != nil {
		return nil
	}
	return inner.find(rest)
}

func (c claims) text(path string) (s string) {
	_ = json.Unmarshal(c.find(path), &s) // "" for anything but a string
	return s
}

func (c claims) list(path string) (list []string, ok bool) {
	raw := c.find(path)
	if path == "" || raw == nil || json.Unmarshal(raw, &list) == nil {
		return list, true
	}
	var one string
	err := json.Unmarshal(raw, &one)
	return []string{one}, err == nil
}
