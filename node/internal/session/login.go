package session

import (
	"context"
	"errors"

	"graticule/bolt"
	"graticule/node/internal/activity"
	"graticule/node/internal/auth"
	"graticule/node/internal/failure"
	"graticule/node/internal/securitylog"
	"graticule/replication"
	"graticule/status"
)

// Logon implements bolt.Session.
func (s *session) Logon(ctx context.Context, a bolt.Auth) error {
	p, err := s.authenticate(ctx, a)
	if err != nil {
		s.m.Metrics.Logins.Inc()
		s.logFailedLogin(ctx, a, err)
		return err
	}
	s.setPrincipal(p)
	if !s.m.Config.NoAuth {
		s.m.Activity.Security.LoggedIn(s.actor(ctx), s.client.Protocol == "http")
	}
	return nil
}

func (s *session) setPrincipal(p auth.Principal) {
	s.principal, s.acting, s.client.DN = p, "", p.DN()
	s.account.Store(new(p.Account()))
}

func (s *session) authenticate(ctx context.Context, a bolt.Auth) (auth.Principal, error) {
	problem := "scheme '" + a.Scheme + "' is not supported."
	switch {
	case s.m.Config.NoAuth:
		return auth.Principal{Name: "neo4j"}, nil
	case a.Scheme == "basic":
		return s.m.Auth.LogInWithPassword(ctx, a.Principal, a.Credentials, s.client.Client)
	case a.Scheme == "bearer":
		return s.m.Auth.LogInWithToken(ctx, a.Credentials)
	case a.Scheme == "":
		problem = "missing key `scheme`"
	case a.Scheme == "none":
		problem = "scheme 'none' is only allowed when auth is disabled."
	}
	return auth.Principal{}, status.New(status.Unauthorized, "42NFF", "Unsupported authentication token, %s", problem)
}

func (s *session) logFailedLogin(ctx context.Context, a bolt.Auth, err error) {
	if a.Scheme == "none" && s.client.Protocol == "http" { // many clients ask before they send credentials
		return
	}
	login, ok := errors.AsType[*auth.LoginError](err)
	if !ok {
		login = &auth.LoginError{Reason: errors.New("unsupported authentication scheme")}
	}
	s.m.Activity.Security.Record(securitylog.Event{
		Actor: s.client.Actor(ctx, login.Name, login.Provider), Kind: securitylog.Login, Outcome: securitylog.Failure,
		Message: "failed to log in: " + login.Reason.Error(), Code: failure.Of(err).Code,
	})
}

// Logoff implements bolt.Session.
func (s *session) Logoff(context.Context) error {
	s.setPrincipal(auth.Principal{})
	return nil
}

// Principal returns who has logged in. HTTP routes authorize requests by it.
func (s *session) Principal() auth.Principal { return s.principal }

// Account identifies who has logged in, also among users of the same name; "" for nobody.
func (s *session) Account() string {
	if account := s.account.Load(); account != nil {
		return *account
	}
	return ""
}

func (s *session) actor(ctx context.Context) securitylog.Actor {
	return s.client.Actor(ctx, s.principal.Name, s.principal.Provider)
}

// stillValid refuses a login that has expired or was revoked.
func (s *session) stillValid() error {
	if s.m.Config.NoAuth {
		return nil
	}
	_, err := s.m.Auth.Authorize(&s.principal, "")
	return err
}

// privileges returns those of the session's user, or of the one it impersonates.
func (s *session) privileges(impersonated string) (*auth.Grants, error) {
	return s.privilegesIn(context.Background(), impersonated)
}

// privilegesIn is privileges within the trace that ctx carries.
func (s *session) privilegesIn(ctx context.Context, impersonated string) (*auth.Grants, error) {
	if s.m.Config.NoAuth {
		return auth.Everything, nil
	}
	g, err := s.m.Auth.Authorize(&s.principal, impersonated)
	if err != nil || impersonated == s.acting {
		return g, err
	}
	s.acting = impersonated
	if impersonated != "" && impersonated != s.principal.Account() && s.client.Origin == activity.Direct && s.constituent == "" {
		who := s.actor(ctx)
		who.Impersonated = impersonated
		s.m.Activity.Security.Record(securitylog.Event{
			Actor: who, Kind: securitylog.Impersonation, Outcome: securitylog.Success, Message: "impersonates " + impersonated,
		})
	}
	return g, nil
}

// errExternalRouting is for a cluster in which some server would take an external identity for a user of the catalog.
var errExternalRouting = unavailable("The statement must run on another server, which users of OIDC and LDAP cannot do "+
	"before the cluster is at format level %d. Use a neo4j:// address, or finish the upgrade.", replication.Level3)

// routable reports whether other servers can act for the session's user.
func (s *session) routable() bool {
	return s.principal.External == nil || s.m.FormatLevel() >= replication.Level3
}
