package ldap

import (
	"fmt"
	"testing"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"graticule/internal/testing/idp"
)

func TestTheEntrySaysWhoHasLoggedIn(t *testing.T) {
	type change = func(*Config, *idp.Directory)
	byUID := func(uids ...string) change {
		return func(c *Config, s *idp.Directory) {
			c.UseSystemAccount, c.SearchForAttribute, c.Attribute = true, true, "uid"
			e := person("zoe", staff)
			e["uid"] = uids
			s.Put("cn=Zoe,ou=users,"+base, e)
		}
	}
	elsewhere := func(c *Config, _ *idp.Directory) { c.UserSearchBase = "ou=groups," + base }
	for _, c := range []struct {
		typed, want string
		change      change
	}{
		{"ADA", "ada [editor]", nil},
		{"ada ", "ada [editor]", nil},
		{"\uff41da", "ada [editor]", nil},
		{"   ADA", "ada [editor]", byUID()},
		{"zoe", "Z.Example [editor]", byUID("zoe", "Z.Example")},
		{"zoe", "zoe [editor]", byUID("zoe", "ada")}, // another's name
		{"ada", " refused", elsewhere},
		{"ADA ", "ada []", func(c *Config, s *idp.Directory) { elsewhere(c, s); c.RoleMapping = "" }},
	} {
		_, d := start(t, c.change)
		u, err := d.Authenticate(t.Context(), c.typed, "pw")
		if got := u.Name + " " + outcome(u, err); got != c.want {
			t.Errorf("%q: %s (%v), want %s", c.typed, got, err, c.want)
		}
	}
}

func TestRangedGroups(t *testing.T) {
	var groups []string
	for i := range 2 * idp.RangeSize {
		groups = append(groups, fmt.Sprintf("cn=g%d,%s", i, base))
	}
	server, d := start(t, nil)
	server.Put(ada, person("ada", append(groups, admins)...))
	if got := outcome(d.Authenticate(t.Context(), "ada", "pw")); got != "[admin]" {
		t.Errorf("the last of %d groups gives %s", len(groups)+1, got)
	}
	for _, name := range []string{"memberOf;range=1-1", "memberOf;range=0-5", "memberOf;range=x"} {
		e := &entry{Entry: goldap.NewEntry(ada, map[string][]string{name: {staff}})}
		if values, err := d.allValues(nil, e, "memberof"); err == nil {
			t.Errorf("%s is taken for all values: %v", name, values)
		}
	}
}

func TestLocks(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range [][3]string{ // disabled, locked
		{"pwdAccountLockedTime", "000001010000Z", "true true"}, {"pwdAccountLockedTime", "20251231000000Z", "false true"},
		{"pwdEndTime", "20251231000000Z", "true true"}, {"pwdEndTime", "20260102000000Z", "false false"},
		{"nsAccountLock", "TRUE", "true true"}, {"nsAccountLock", "false", "false false"},
		{"userAccountControl", "514", "true true"}, {"userAccountControl", "512", "false false"},
		{"msDS-User-Account-Control-Computed", "16", "false true"},
		{"accountExpires", "133000000000000000", "true true"}, {"accountExpires", "9223372036854775807", "false false"},
		{"accountExpires", "0", "false false"},
	} {
		if got := fmt.Sprint(lockOf(goldap.NewEntry(ada, map[string][]string{c[0]: {c[1]}}), now)); got != c[2] {
			t.Errorf("%s=%s: %s", c[0], c[1], got)
		}
	}
}
