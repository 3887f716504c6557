package ldap

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"graticule/internal/testing/idp"
)

const (
	base   = "dc=example,dc=com"
	ada    = "uid=ada,ou=users," + base
	staff  = "cn=Staff,ou=groups," + base
	all    = "cn=all,ou=groups," + base
	admins = "cn=admins,ou=groups," + base
)

func person(uid string, groups ...string) idp.Entry {
	return idp.Entry{"objectclass": {"person"}, "uid": {uid}, "mail": {uid + "@x"}, "userpassword": {"pw"}, "memberof": groups}
}

func start(t *testing.T, change func(*Config, *idp.Directory)) (*idp.Directory, *Directory) {
	t.Helper()
	server := idp.NewDirectory(map[string]idp.Entry{
		ada:                          person("ada", staff),
		"uid=bob,ou=users," + base:   person("bob"),
		"uid=bob,ou=bosses," + base:  {"objectclass": {"person"}, "uid": {"bob"}, "mail": {"bob@x"}, "memberof": {admins}},
		`uid=a\,*(,ou=users,` + base: person("a,*(", staff),
		"cn=search," + base:          {"userpassword": {"search-pw"}},
		staff:                        {"member": {ada, all}}, // a cycle
		all:                          {"member": {staff}},
	})
	t.Cleanup(server.Close)
	cfg := Config{
		Host: server.Address, UserSearchBase: base, SystemUsername: "cn=search," + base, SystemPassword: "search-pw",
		RoleMapping: `"CN=staff, ou=groups,` + base + `"=editor;` + all + "=reader;" + admins + "=admin",
	}
	if change != nil {
		change(&cfg, server)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(server.Certificate.Public)
	d, err := New(cfg, roots)
	if err != nil {
		t.Fatal(err)
	}
	return server, d
}

func outcome(u User, err error) string {
	switch {
	case errors.Is(err, ErrRefused):
		return "refused"
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, ErrUnavailable):
		return "unavailable"
	}
	return fmt.Sprint(u.Roles)
}

func TestLogins(t *testing.T) {
	type change = func(*Config, *idp.Directory)
	byMail := func(c *Config, _ *idp.Directory) {
		c.UseSystemAccount, c.SearchForAttribute, c.Attribute = true, true, "mail"
	}
	nested := func(c *Config, _ *idp.Directory) { c.NestedGroups, c.NestedGroupsFilter = true, "member={0}" }
	for _, c := range []struct {
		what, name, password, want string
		change                     change
	}{
		{"as the user", "ada", "pw", "[editor]", nil},
		{"another case", "ADA", "pw", "[editor]", nil},
		{"wrong password", "ada", "no", "refused", nil},
		{"empty password", "ada", "", "refused", nil},
		{"unknown", "eve", "pw", "refused", nil},
		{"special characters", "a,*(", "pw", "[editor]", nil},
		{"a name that continues the template", "ada,ou=users", "pw", "refused", func(c *Config, _ *idp.Directory) {
			c.UserDNTemplate = "uid={0}," + base
		}},
		{"a namesake's groups", "bob", "pw", "[]", nil},
		{"by attribute", "ada@x", "pw", "[editor]", byMail},
		{"a wildcard", "ada*", "pw", "refused", byMail},
		{"a second filter", "x)(uid=ada", "pw", "refused", byMail},
		{"an ambiguous attribute", "bob@x", "pw", "refused", byMail},
		{"nested", "ada", "pw", "[editor reader]", nested},
		{"permitted", "ada", "pw", "[editor]", func(c *Config, _ *idp.Directory) { c.AccessPermittedGroup = staff }},
		{"not permitted", "bob", "pw", "refused", func(c *Config, _ *idp.Directory) { c.AccessPermittedGroup = staff }},
		{"wrong system password", "ada", "pw", "unavailable", func(c *Config, _ *idp.Directory) {
			c.UseSystemAccount, c.SystemPassword = true, "no"
		}},
		{"silent", "ada", "pw", "timeout", func(c *Config, s *idp.Directory) {
			c.ReadTimeout = time.Millisecond
			s.Silent.Store(true)
		}},
		{"silent before StartTLS", "ada", "pw", "timeout", func(c *Config, s *idp.Directory) {
			c.StartTLS, c.ConnectionTimeout = true, 20*time.Millisecond
			s.Silent.Store(true)
		}},
		{"the second server", "ada", "pw", "[editor]", func(c *Config, s *idp.Directory) {
			untrusted := idp.NewDirectory(nil)
			t.Cleanup(untrusted.Close)
			c.Host = "ldaps://" + untrusted.TLSAddress + ", " + s.Address
		}},
	} {
		_, d := start(t, c.change)
		if u, err := d.Authenticate(t.Context(), c.name, c.password); outcome(u, err) != c.want {
			t.Errorf("%s: %v (%v), want %s", c.what, u, err, c.want)
		}
	}
}

func TestTLS(t *testing.T) {
	for _, change := range []func(*Config, *idp.Directory){
		func(c *Config, _ *idp.Directory) { c.StartTLS = true },
		func(c *Config, s *idp.Directory) { c.Host = "ldaps://" + s.TLSAddress },
	} {
		server, d := start(t, change)
		if got := outcome(d.Authenticate(t.Context(), "ada", "pw")); got != "[editor]" || server.PlainBinds.Load() > 0 {
			t.Errorf("%s, with %d binds in the clear", got, server.PlainBinds.Load())
		}
		d, before := d.WithoutCache(), server.Binds.Load()
		d.roots = x509.NewCertPool()
		if got := outcome(d.Authenticate(t.Context(), "ada", "pw")); got != "unavailable" || server.Binds.Load() > before {
			t.Errorf("an untrusted certificate: %s, after %d binds", got, server.Binds.Load()-before)
		}
	}
}

func TestCache(t *testing.T) {
	for want, change := range map[string]func(*Config, *idp.Directory){
		"[editor] by default":    nil,
		"refused when off":       func(c *Config, _ *idp.Directory) { c.NoPasswordCache = true },
		"refused without a TTL":  func(c *Config, _ *idp.Directory) { c.CacheTTL = -1 },
		"refused after the TTL":  func(c *Config, _ *idp.Directory) { c.CacheTTL = 1 },
		"[editor] if no expiry":  func(c *Config, _ *idp.Directory) { c.CacheTTL, c.NoCacheTTL = 1, true },
		"refused when displaced": func(c *Config, _ *idp.Directory) { c.CacheCapacity = 1 },
	} {
		server, d := start(t, change)
		for _, name := range []string{"ada", "bob"} {
			if _, err := d.Authenticate(t.Context(), name, "pw"); err != nil {
				t.Fatal(err)
			}
		}
		server.Put(ada, nil)
		if got := outcome(d.Authenticate(t.Context(), "ada", "pw")); !strings.HasPrefix(want, got) {
			t.Errorf("%s, want %s", got, want)
		}
		if got := outcome(d.Authenticate(t.Context(), "ada", "other")); got != "refused" {
			t.Errorf("another password: %s", got)
		}
	}
}

func TestLookup(t *testing.T) {
	_, d := start(t, func(c *Config, _ *idp.Directory) { c.UseSystemAccount = true })
	for _, c := range [][3]string{
		{"ada", "", "[editor]"}, {"", ada, "[editor]"}, {"ada", ada, "[editor]"},
		{"eve", "", "[]"}, {"eve", ada, "refused"}, {"a,*(", ada, "refused"}, {"*", "", "[]"},
	} {
		if got := outcome(d.Lookup(t.Context(), c[0], c[1])); got != c[2] {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func TestWrongSettingsAreNamed(t *testing.T) {
	for want, cfg := range map[string]Config{
		"host":                  {Host: "http://x"},
		"use_starttls":          {Host: "ldaps://x", StartTLS: true},
		"user_dn_template":      {UserDNTemplate: "uid=x"},
		"user_search_filter":    {UserSearchFilter: "(uid={0}"},
		"user_search_base":      {UserSearchBase: "users"},
		"system_password":       {UseSystemAccount: true, SystemUsername: "cn=x"},
		"search_for_attribute":  {SearchForAttribute: true},
		"group_to_role_mapping": {RoleMapping: "x"},
	} {
		if _, err := New(cfg, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestReferrals(t *testing.T) {
	const branch, zoe = "ou=branch," + base, "uid=zoe,ou=branch," + base
	for _, c := range []struct {
		what, referral, base, name, password, want string
		down                                       bool
	}{
		{"a user elsewhere", "follow", base, "zoe@x", "pw", "[editor reader]", false},
		{"her wrong password", "follow", base, "zoe@x", "no", "refused", false},
		{"a group elsewhere", "FOLLOW", base, "ada@x", "pw", "[admin editor reader]", false},
		{"a base elsewhere", "follow", branch, "zoe@x", "pw", "[editor]", false},
		{"the other server is down", "follow", base, "ada@x", "pw", "unavailable", true},
		{"by default", "", base, "ada@x", "pw", "[editor reader]", false},
		{"by default, a user elsewhere", "", base, "zoe@x", "pw", "refused", false},
		{"by default, a base elsewhere", "", branch, "zoe@x", "pw", "unavailable", false},
		{"as an error", "throw", base, "ada@x", "pw", "unavailable", false},
	} {
		other := idp.NewDirectory(map[string]idp.Entry{
			zoe: person("zoe", staff), "cn=heads," + branch: {"member": {ada}}, "cn=search," + base: {"userpassword": {"search-pw"}},
		})
		t.Cleanup(other.Close)
		_, d := start(t, func(cfg *Config, s *idp.Directory) {
			s.Put(branch, idp.Entry{"ref": {"ldap://" + other.Address}})
			other.Put("ou=loop,"+branch, idp.Entry{"ref": {"ldap://" + s.Address}})
			cfg.Host, cfg.Referral, cfg.UserSearchBase = "ldaps://"+s.TLSAddress, c.referral, c.base
			cfg.UseSystemAccount, cfg.SearchForAttribute, cfg.Attribute = true, true, "mail"
			cfg.NestedGroups, cfg.NestedGroupsFilter = true, "member={0}"
			cfg.RoleMapping += ";cn=heads," + branch + "=admin"
		})
		d.roots.AppendCertsFromPEM(other.Certificate.Public)
		if c.down {
			other.Close()
		}
		if u, err := d.Authenticate(t.Context(), c.name, c.password); outcome(u, err) != c.want {
			t.Errorf("%s: %v, %v; want %s", c.what, u, err, c.want)
		}
		if other.PlainBinds.Load() > 0 {
			t.Errorf("%s: a password left TLS", c.what)
		}
	}
}
