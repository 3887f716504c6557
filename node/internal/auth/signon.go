package auth

import (
	"context"
	"errors"
	"net"

	"graticule/catalog"
	"graticule/node/internal/ldap"
	"graticule/node/internal/oidc"
	"graticule/node/internal/redact"
	"graticule/status"
)

// Status codes of external providers.
const (
	TokenExpired        = "Neo.ClientError.Security.TokenExpired"
	AuthProviderFailed  = "Neo.TransientError.Security.AuthProviderFailed"
	AuthProviderTimeout = "Neo.TransientError.Security.AuthProviderTimeout"
)

// LoginsCrowded is the status code of a login that was given up to make room for others.
const LoginsCrowded = "Neo.TransientError.Request.NoThreadsAvailable"

var (
	errCredentials    = errors.New("invalid principal or credentials")
	errLockedOut      = errors.New("too many failed attempts")
	errSuspended      = errors.New("the user is suspended")
	errNotLinked      = errors.New("no user is linked to the identity")
	errUnverified     = errors.New("the name is an email address that the provider has not verified")
	errGroupsWithheld = errors.New("the provider has left out the user's groups, as Entra ID does when they are many")
	errNoIssuer       = errors.New("no OIDC provider is configured")
)

// LoginError is a failed login. The client learns only what Unwrap returns; the fields are for the security log.
type LoginError struct {
	Name, Provider string // as far as they are known
	Reason         error
}

// Error implements error.
func (e *LoginError) Error() string { return e.Unwrap().Error() }

// Unwrap returns what the client is told.
func (e *LoginError) Unwrap() error {
	timeout, isNetError := errors.AsType[net.Error](e.Reason)
	switch {
	case errors.Is(e.Reason, errLockedOut):
		return tooManyFailures()
	case errors.Is(e.Reason, errCrowdedOut):
		return status.New(LoginsCrowded, "51N38", "Too many logins are waiting. Try again.")
	case errors.Is(e.Reason, errGroupsWithheld), errors.Is(e.Reason, errUnverified): // the token is valid, so its holder may know
		return status.New(status.Unauthorized, "42NFF", "The client is unauthorized due to authentication failure: %v.", e.Reason)
	case errors.Is(e.Reason, oidc.ErrExpired):
		return tokenExpired()
	case !errors.Is(e.Reason, oidc.ErrUnavailable) && !errors.Is(e.Reason, ldap.ErrUnavailable):
		return unauthorized()
	case isNetError && timeout.Timeout():
		return status.New(AuthProviderTimeout, "50N42", "The auth provider '%s' did not answer in time.", e.Provider)
	}
	return status.New(AuthProviderFailed, "50N42", "The auth provider '%s' is unavailable. The security log has the cause.", e.Provider)
}

func tokenExpired() error { return status.New(TokenExpired, "42NFE", "Authorization info expired.") }

// LogInWithPassword checks the password of a user who connects from an address. Its error is a *LoginError.
func (n *Authenticator) LogInWithPassword(ctx context.Context, name, password, client string) (Principal, error) {
	if len(name) > ldap.NameMax && !n.hasPassword(name) {
		return Principal{}, &LoginError{Name: name, Reason: errCredentials}
	}
	return n.attempt(ctx, len(name)+len(password), func(ctx context.Context) (Principal, error) {
		return n.logInWithPassword(ctx, name, password, client)
	})
}

func (n *Authenticator) logInWithPassword(ctx context.Context, name, password, client string) (Principal, error) {
	host, _, err := net.SplitHostPort(client)
	if err != nil {
		host = client
	}
	ps := n.providers.Load()
	key := name + "\x00" + host
	if ps.authenticates(ProviderLDAP) && !n.hasPassword(name) { // each spelling must not have guesses of its own
		key = ldap.FoldName(name) + "\x00" + host + "\x00" + ProviderLDAP
	}
	if n.locks.locked(key) {
		return Principal{}, &LoginError{Name: name, Reason: errLockedOut}
	}
	who, guessed, err := n.checkPassword(ctx, ps, name, password)
	if guessed && n.locks.fail(key) {
		n.Log.Warn("a user is locked out for a while after failed logins",
			"user", redact.Tokens(name), "client", host, "failures", n.Config.LoginsFailuresMax)
	}
	if err == nil && n.locks.locked(key) { // one of many guesses made at once
		err = errLockedOut
	}
	if err != nil {
		return Principal{}, &LoginError{name, who.provider, err}
	}
	if who.provider == ProviderNative || !n.hasPassword(name) { // a namesake must not earn more guesses at a native password
		n.locks.reset(key)
	}
	return n.admit(ctx, ps, who)
}

func (n *Authenticator) hasPassword(name string) bool {
	state, _ := n.Catalog.State()
	return state.Users[name] != nil && state.Users[name].Hash != ""
}

// checkPassword asks the catalog first, whatever the order of the providers: a native user neither waits for the
// directory nor sends it a valid password. guessed reports that the failure counts towards a lockout.
func (n *Authenticator) checkPassword(ctx context.Context, ps *providers, name, password string) (_ login, guessed bool, _ error) {
	state, _ := n.Catalog.State()
	who, directory := login{provider: ProviderNative, name: name}, ps.authenticates(ProviderLDAP)
	u := state.Users[name]
	if u == nil || !ps.authenticates(ProviderNative) {
		u = &catalog.User{}
	}
	if u.Hash != "" || !directory { // an unknown name takes as long as a known one
		switch valid, err := n.verifyPassword(ctx, u.Hash, password); {
		case err != nil:
			return who, false, err
		case valid && u.Suspended:
			return who, true, errSuspended
		case valid:
			who.user = u
			return who, false, nil
		case !directory:
			return who, true, errCredentials
		}
	}
	entry, err := ps.directory.Authenticate(ctx, name, password)
	who = login{provider: ProviderLDAP, name: entry.Name, subject: entry.DN, roles: entry.Roles, renew: entry.Expires}
	return who, errors.Is(err, ldap.ErrRefused) || err != nil && u.Hash != "", err
}

// LogInWithToken checks a bearer token. Its error is a *LoginError.
func (n *Authenticator) LogInWithToken(ctx context.Context, text string) (Principal, error) {
	return n.attempt(ctx, len(text), func(ctx context.Context) (Principal, error) { return n.logInWithToken(ctx, text) })
}

func (n *Authenticator) logInWithToken(ctx context.Context, text string) (Principal, error) {
	ps := n.providers.Load()
	if len(ps.issuers) == 0 {
		return Principal{}, &LoginError{Reason: errNoIssuer}
	}
	token, err := oidc.Parse(text)
	if err != nil {
		return Principal{}, &LoginError{Reason: err}
	}
	// A provider that has never answered comes last, so that it does not delay the users of the others.
	var discovered, others []issuer
	for _, i := range ps.issuers {
		if i.Discovered() {
			discovered = append(discovered, i)
		} else {
			others = append(others, i)
		}
	}
	refusal := &LoginError{Reason: oidc.ErrForeign}
	for at, i := range append(discovered, others...) {
		if at == len(discovered) && refusal.Provider != "" {
			break
		}
		id, err := i.Verify(ctx, token)
		if err == nil {
			n.saveKeys(i)
			if err := ps.checkIdentity(i.name, id); err != nil {
				return Principal{}, &LoginError{id.Name, i.name, err}
			}
			return n.admit(ctx, ps, login{provider: i.name, name: id.Name, subject: id.Name, roles: id.Roles, expires: id.Expires})
		}
		if refusal.Provider == "" && !errors.Is(err, oidc.ErrForeign) {
			refusal = &LoginError{id.Name, i.name, err}
		}
	}
	return Principal{}, refusal
}

// checkIdentity refuses a valid token that says too little for what would be made of it.
func (ps *providers) checkIdentity(provider string, id oidc.Identity) error {
	findsEntry := !ps.authorizes(provider) && ps.authorizes(ProviderLDAP) // by this name
	switch {
	case id.GroupsWithheld && ps.authorizes(provider): // one of them could carry a DENY
		return errGroupsWithheld
	case id.Address == oidc.UnverifiedAddress && (ps.RequireLocalUser || findsEntry),
		id.Address == oidc.UnknownAddress && ps.RequireLocalUser:
		return errUnverified
	}
	return nil
}
