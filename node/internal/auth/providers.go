package auth

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"graticule/node/internal/ldap"
	"graticule/node/internal/oidc"
)

// refreshInterval bounds how long a key that its provider has withdrawn stays valid.
const refreshInterval = time.Minute

// SignOn says who checks logins and who assigns roles. The zero value leaves both to the catalog.
type SignOn struct {
	Authentication, Authorization []string // names of providers
	RequireLocalUser              bool     // external logins need a linked user of the catalog
	CAFile                        string   // PEM authorities of the providers, besides the system's

	OIDC map[string]oidc.Config // by name, without ProviderOIDC
	LDAP ldap.Config
}

// providers is a SignOn that is ready for use. It is replaced, never changed.
type providers struct {
	SignOn
	directory *ldap.Directory // nil unless it is listed
	issuers   []issuer        // those of Authentication, in order
}

type issuer struct {
	name string // with ProviderOIDC
	*oidc.Provider
}

func (p *providers) authenticates(provider string) bool {
	return slices.Contains(p.Authentication, provider)
}
func (p *providers) authorizes(provider string) bool {
	return slices.Contains(p.Authorization, provider)
}

func (p *providers) issuer(name string) *oidc.Provider {
	for _, i := range p.issuers {
		if i.name == name {
			return i.Provider
		}
	}
	return nil
}

var oidcName = regexp.MustCompile(`^` + ProviderOIDC + `[\w-]+$`)

// newProviders checks s. It keeps the providers of old whose settings are the same.
func newProviders(s SignOn, old *providers) (*providers, error) {
	p := &providers{SignOn: s}
	for _, list := range []*[]string{&p.Authentication, &p.Authorization} {
		if len(*list) == 0 {
			*list = []string{ProviderNative}
		}
	}
	roots, err := readAuthorities(s.CAFile)
	errs := []error{err}
	for _, name := range slices.Concat(p.Authentication, p.Authorization) {
		if name != ProviderNative && name != ProviderLDAP && !oidcName.MatchString(name) {
			errs = append(errs, fmt.Errorf("auth provider %q: want native, ldap or oidc-NAME", name))
		}
	}
	for _, name := range p.Authentication {
		if !oidcName.MatchString(name) || p.issuer(name) != nil {
			continue
		}
		if i, err := newIssuer(name, s, old.issuer(name), roots); err == nil {
			p.issuers = append(p.issuers, issuer{name, i})
		} else {
			errs = append(errs, err)
		}
	}
	switch {
	case !p.authenticates(ProviderLDAP) && !p.authorizes(ProviderLDAP):
	case old.directory != nil && old.LDAP == s.LDAP:
		p.directory = old.directory
	case !p.authenticates(ProviderLDAP) && !s.LDAP.UseSystemAccount:
		errs = append(errs, errors.New("dbms.security.ldap: authorization without authentication needs authorization.use_system_account"))
	default:
		if p.directory, err = ldap.New(s.LDAP, roots); err == nil && !p.authorizes(ProviderLDAP) {
			s.LDAP.RoleMapping = "" // so that a login need not find groups that would be ignored
			p.directory, err = ldap.New(s.LDAP, roots)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("dbms.security.ldap: %w", err))
		}
	}
	return p, errors.Join(errs...)
}

func newIssuer(name string, s SignOn, old *oidc.Provider, roots *x509.CertPool) (*oidc.Provider, error) {
	name = strings.TrimPrefix(name, ProviderOIDC)
	if old != nil && old.Config() == s.OIDC[name] {
		return old, nil
	}
	p, err := oidc.New(name, s.OIDC[name], roots)
	if err != nil {
		return nil, fmt.Errorf("dbms.security.oidc.%s: %w", name, err)
	}
	if old != nil {
		p.Inherit(old)
	}
	return p, nil
}

func readAuthorities(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("dbms.security.provider_ca_file: %w", err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("dbms.security.provider_ca_file: %s holds no PEM certificate", file)
	}
	return roots, nil
}

// Validate returns an error that names every wrong setting.
func (s SignOn) Validate() error {
	_, err := newProviders(s, &providers{})
	return err
}

// Configure sets the providers; it must be called before the first login. The sessions of a provider whose settings
// have changed log in again.
func (n *Authenticator) Configure(s SignOn) error {
	n.reconfiguring.Lock()
	defer n.reconfiguring.Unlock()
	old := n.providers.Load()
	if old == nil {
		old = &providers{}
	}
	if len(old.Authentication) > 0 && old.LDAP == s.LDAP && maps.Equal(old.OIDC, s.OIDC) { // the rest needs a restart
		return nil
	}
	next, err := newProviders(s, old)
	if err == nil {
		n.providers.Store(next)
	}
	return err
}

// Listings tells clients where to get tokens.
func (n *Authenticator) Listings() []oidc.Listing {
	out := []oidc.Listing{}
	for _, i := range n.providers.Load().issuers {
		out = append(out, i.Listing())
	}
	return out
}

// RefreshKeys fetches the providers' keys now and periodically, until ctx ends.
func (n *Authenticator) RefreshKeys(ctx context.Context) {
	var refreshers sync.WaitGroup
	defer refreshers.Wait()
	for _, i := range n.providers.Load().issuers { // the list of names is fixed
		refreshers.Go(func() { n.refreshKeysOf(ctx, i.name) })
	}
}

func (n *Authenticator) refreshKeysOf(ctx context.Context, name string) {
	defer func() { n.providers.Load().issuer(name).Close() }()
	for failures := 0; ; {
		i := issuer{name, n.providers.Load().issuer(name)}
		err, pause := i.Refresh(ctx), refreshInterval
		if n.Ready.Load() { // before that the format level is unknown
			n.saveKeys(i)
		}
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			if failures == 0 {
				n.Log.Warn("signing keys cannot be fetched; those already known stay in use", "provider", name, "error", err)
			}
			pause = min(pause, time.Second<<min(failures, 6))
			failures++
		case failures > 0:
			n.Log.Info("signing keys are fetched again", "provider", name)
			failures = 0
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}
