package oidc

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"

	"graticule/internal/safeurl"
	"graticule/node/internal/rolemap"
)

const (
	fetchTimeout = 5 * time.Second
	fetchSpacing = time.Second // so that forged tokens cannot flood the provider
	redirectsMax = 5
	documentMax  = 1 << 20 // bytes
)

// ErrUnavailable means that the provider had to be asked and gave no usable answer.
var ErrUnavailable = errors.New("the identity provider is unavailable")

// Provider is one configured identity provider.
type Provider struct {
	name      string
	cfg       Config
	audiences []string
	roles     rolemap.Map
	client    *http.Client
	userInfos userInfoCache
	known     atomic.Pointer[metadata]
	restored  atomic.Pointer[metadata] // from before the restart; may be nil
	unsaved   atomic.Bool

	fetching  chan struct{} // a lock that guards the fields below
	fetchedAt time.Time     // when the last fetch began
	fetchErr  error
}

// metadata is what the provider has published. It is replaced, never changed.
type metadata struct {
	endpoints
	keys      []jose.JSONWebKey
	published bool // false until the provider has answered
}

func (m *metadata) add(key jose.JSONWebKey) {
	if key.IsPublic() && key.Use != "enc" {
		m.keys = append(m.keys, key)
	}
}

// New checks cfg and contacts nobody. roots is nil for the system's certificate authorities.
func New(name string, cfg Config, roots *x509.CertPool) (*Provider, error) {
	roles, err := rolemap.Parse(cfg.RoleMapping, func(group string) string { return group })
	if err != nil {
		err = fmt.Errorf("authorization.group_to_role_mapping: %w", err)
	}
	if err = errors.Join(err, cfg.validate()); err != nil {
		return nil, err
	}
	p := &Provider{name: name, cfg: cfg, audiences: cfg.audiences(), roles: roles, fetching: make(chan struct{}, 1)}
	p.client = &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: roots}, IdleConnTimeout: 30 * time.Second,
		},
		CheckRedirect: func(r *http.Request, via []*http.Request) error {
			if len(via) >= redirectsMax {
				return errors.New("too many redirects")
			}
			return checkAddress(r.URL.String())
		},
	}
	p.known.Store(&metadata{endpoints: cfg.endpoints(endpoints{})})
	return p, nil
}

// Config returns what New was given.
func (p *Provider) Config() Config { return p.cfg }

// Inherit takes over the keys of the provider that p replaces, if they come from the same place. A change of settings
// during an outage must not lock users out.
func (p *Provider) Inherit(old *Provider) {
	if p.cfg.source() == old.cfg.source() {
		p.known.Store(old.known.Load())
		p.restored.Store(old.restored.Load())
	}
}

// Close closes idle connections.
func (p *Provider) Close() { p.client.CloseIdleConnections() }

// Refresh replaces the keys by those that the provider publishes now. Concurrent callers share a fetch that begins
// after their call.
func (p *Provider) Refresh(ctx context.Context) error { return p.refreshAfter(ctx, time.Now()) }

// refreshAfter returns the outcome of a fetch that began after a time.
func (p *Provider) refreshAfter(ctx context.Context, after time.Time) error {
	select {
	case p.fetching <- struct{}{}:
		defer func() { <-p.fetching }()
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnavailable, ctx.Err())
	}
	if p.fetchedAt.After(after) && !errors.Is(p.fetchErr, context.Canceled) {
		return p.fetchErr
	}
	select {
	case <-time.After(time.Until(p.fetchedAt.Add(fetchSpacing))):
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrUnavailable, ctx.Err())
	}
	p.fetchedAt = time.Now()
	if p.fetchErr = p.fetch(ctx); p.fetchErr != nil {
		if errors.Is(ctx.Err(), context.Canceled) { // net/http returns the cause, which is no answer for other callers
			p.fetchErr = ctx.Err()
		}
		p.fetchErr = fmt.Errorf("%w: %w", ErrUnavailable, p.fetchErr)
		if restored := p.restored.Load(); restored != nil && !p.known.Load().published && ctx.Err() == nil {
			p.known.Store(restored)
		}
	}
	return p.fetchErr
}

func (p *Provider) fetch(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	next := &metadata{endpoints: p.known.Load().endpoints, published: true}
	if p.cfg.DiscoveryURI != "" {
		if found, err := p.discover(ctx); err == nil {
			next.endpoints = found
		} else if next.Issuer == "" || next.JWKS == "" {
			return err
		}
	}
	var set struct{ Keys []json.RawMessage }
	if err := p.get(ctx, next.JWKS, "", &set); err != nil {
		return err
	}
	if set.Keys == nil {
		return fmt.Errorf("%s is not a JSON Web Key Set", safeurl.Text(next.JWKS))
	}
	for _, raw := range set.Keys {
		var key jose.JSONWebKey // a set may hold keys of types that are unknown here
		if key.UnmarshalJSON(raw) == nil {
			next.add(key)
		}
	}
	p.known.Store(next)
	p.unsaved.Store(true)
	return nil
}

func (p *Provider) discover(ctx context.Context) (found endpoints, err error) {
	if err := p.get(ctx, p.cfg.DiscoveryURI, "", &found); err != nil {
		return found, err
	}
	if found = p.cfg.endpoints(found); found.Issuer == "" || found.JWKS == "" {
		return found, fmt.Errorf("%s lacks issuer or jwks_uri", safeurl.Text(p.cfg.DiscoveryURI))
	}
	return found, found.validate()
}

var errDenied = errors.New("access is denied")

func (p *Provider) get(ctx context.Context, address, token string, out any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	address = safeurl.Text(address) // for errors
	if err != nil {
		return fmt.Errorf("get %s: %w", address, safeurl.Cause(err))
	}
	r.Header.Set("Accept", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := p.client.Do(r)
	if err != nil {
		return fmt.Errorf("get %s: %w", address, safeurl.Cause(err))
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("get %s: %w", address, errDenied)
	default:
		return fmt.Errorf("get %s: status %d", address, response.StatusCode)
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, documentMax)).Decode(out); err != nil {
		return fmt.Errorf("read %s: %w", address, err)
	}
	return nil
}

// Listing tells clients how to get a token. It is public, and has the keys that Neo4j Browser reads.
type Listing struct {
	ID            string            `json:"id"`
	Name          string            `json:"name"`
	AuthFlow      string            `json:"auth_flow"`
	AuthEndpoint  string            `json:"auth_endpoint,omitempty"`
	TokenEndpoint string            `json:"token_endpoint,omitempty"`
	DiscoveryURI  string            `json:"well_known_discovery_uri,omitempty"`
	Params        map[string]string `json:"params"`
	AuthParams    map[string]string `json:"auth_params,omitempty"`
	TokenParams   map[string]string `json:"token_params,omitempty"`
	Config        map[string]string `json:"config,omitempty"`
}

// Listing describes the provider with the endpoints that are known so far.
func (p *Provider) Listing() Listing {
	known := p.known.Load()
	l := Listing{
		ID: p.name, Name: cmp.Or(p.cfg.DisplayName, p.name), AuthFlow: cmp.Or(strings.ToLower(p.cfg.AuthFlow), "pkce"),
		AuthEndpoint: known.Auth, TokenEndpoint: known.Token, DiscoveryURI: p.cfg.DiscoveryURI,
	}
	l.Params, _ = pairs(p.cfg.Params) // New has checked them
	if id := cmp.Or(l.Params["client_id"], p.cfg.ClientID); id != "" {
		l.Params["client_id"] = id
	}
	l.AuthParams, _ = pairs(p.cfg.AuthParams)
	l.TokenParams, _ = pairs(p.cfg.TokenParams)
	l.Config, _ = pairs(p.cfg.ClientConfig)
	return l
}
