package oidc

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
)

// Config holds the settings dbms.security.oidc.<name>.*.
type Config struct {
	DisplayName string

	// The other addresses and Issuer override what DiscoveryURI returns.
	DiscoveryURI, Issuer, JWKSURI, AuthEndpoint, TokenEndpoint, UserInfoURI string

	Audience      string // comma-separated; a token must name one of them
	UsernameClaim string // default "sub"
	GroupsClaim   string // "" means that tokens carry no groups
	RoleMapping   string // without one, groups are the names of roles

	UsernameFromUserInfo, GroupsFromUserInfo bool

	// These are published for clients. All but AuthFlow have the form "key=value;key=value".
	AuthFlow, Params, AuthParams, TokenParams, ClientConfig string
	ClientID                                                string // published as client_id of Params, unless that has one
}

func (c Config) validate() error {
	var errs []error
	if len(c.audiences()) == 0 {
		errs = append(errs, errors.New("audience is required"))
	}
	if c.DiscoveryURI == "" && (c.Issuer == "" || c.JWKSURI == "") {
		errs = append(errs, errors.New("well_known_discovery_uri is required, or both issuer and jwks_uri"))
	}
	if c.usesUserInfo() && c.DiscoveryURI == "" && c.UserInfoURI == "" {
		errs = append(errs, errors.New("user_info_uri or well_known_discovery_uri is required to ask for user info"))
	}
	if c.GroupsFromUserInfo && c.GroupsClaim == "" {
		errs = append(errs, errors.New("get_groups_from_user_info needs claims.groups"))
	}
	if flow := strings.ToLower(c.AuthFlow); flow != "" && flow != "pkce" && flow != "implicit" {
		errs = append(errs, fmt.Errorf("auth_flow %q: want pkce or implicit", c.AuthFlow))
	}
	for _, s := range [][2]string{
		{"params", c.Params}, {"auth_params", c.AuthParams}, {"token_params", c.TokenParams}, {"config", c.ClientConfig},
	} {
		if _, ok := pairs(s[1]); !ok {
			errs = append(errs, fmt.Errorf("%s: want key=value;key=value", s[0]))
		}
	}
	if client, _ := pairs(c.ClientConfig); cmp.Or(client["code_challenge_method"], "S256") != "S256" {
		errs = append(errs, errors.New("config: code_challenge_method must be S256"))
	}
	if err := checkAddress(c.DiscoveryURI); err != nil {
		errs = append(errs, fmt.Errorf("well_known_discovery_uri: %w", err))
	}
	return errors.Join(append(errs, c.endpoints(endpoints{}).validate())...)
}

func (c Config) usesUserInfo() bool { return c.UsernameFromUserInfo || c.GroupsFromUserInfo }

func (c Config) audiences() []string {
	var out []string
	for audience := range strings.SplitSeq(c.Audience, ",") {
		if audience = strings.TrimSpace(audience); audience != "" {
			out = append(out, audience)
		}
	}
	return out
}

// endpoints is the part of a discovery document that is used.
type endpoints struct {
	Issuer   string `json:"issuer"`
	JWKS     string `json:"jwks_uri"`
	Auth     string `json:"authorization_endpoint"`
	Token    string `json:"token_endpoint"`
	UserInfo string `json:"userinfo_endpoint"`
}

func (c Config) endpoints(discovered endpoints) endpoints {
	return endpoints{
		Issuer: cmp.Or(c.Issuer, discovered.Issuer), JWKS: cmp.Or(c.JWKSURI, discovered.JWKS),
		Auth: cmp.Or(c.AuthEndpoint, discovered.Auth), Token: cmp.Or(c.TokenEndpoint, discovered.Token),
		UserInfo: cmp.Or(c.UserInfoURI, discovered.UserInfo),
	}
}

func (e endpoints) validate() error {
	var errs []error
	for _, s := range [][2]string{
		{"jwks_uri", e.JWKS}, {"auth_endpoint", e.Auth}, {"token_endpoint", e.Token}, {"user_info_uri", e.UserInfo},
	} {
		if err := checkAddress(s[1]); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", s[0], err))
		}
	}
	return errors.Join(errs...)
}

// checkAddress refuses an address at which keys or tokens could be read or replaced in transit. It accepts "".
func checkAddress(address string) error {
	if address == "" {
		return nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return errors.New("want an https:// URL without a user name")
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	if u.Scheme == "http" && !ip.IsLoopback() && !strings.EqualFold(u.Hostname(), "localhost") {
		return fmt.Errorf("plain HTTP is accepted only on loopback, not for %s: use https://", u.Host)
	}
	return nil
}

// pairs parses "key=value;key=value", optionally in braces.
func pairs(text string) (out map[string]string, ok bool) {
	out = map[string]string{}
	if text = strings.TrimSpace(text); strings.HasPrefix(text, "{") {
		text = strings.TrimSuffix(text[1:], "}")
	}
	for pair := range strings.SplitSeq(text, ";") {
		key, value, found := strings.Cut(pair, "=")
		if key = strings.TrimSpace(key); found && key != "" {
			out[key] = strings.TrimSpace(value)
		} else if strings.TrimSpace(pair) != "" {
			return nil, false
		}
	}
	return out, true
}
