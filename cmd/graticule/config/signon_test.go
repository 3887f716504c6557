package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"graticule/node"
)

func TestSignOnSettings(t *testing.T) {
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("canary\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, warnings, err := Load(Sources{
		File: strings.NewReader(`
dbms.security.authentication_providers=oidc-corp, ldap, native
dbms.security.authorization_providers=oidc-corp, ldap, native
dbms.security.oidc.corp.token_params=client_secret=canary;a=b
dbms.security.oidc.corp.claims.groups=groups
dbms.security.ldap.authentication.mechanism=simple
dbms.security.ldap.authorization.group_to_role_mapping=\
    "cn=a,dc=x"=reader;\
    "cn=b,dc=x"=admin
dbms.security.auth_cache_ttl=0`),
		Env: []string{
			"NEO4J_dbms_security_oidc_corp_well__known__discovery__uri=https://id.example/d",
			"NEO4J_dbms_security_oidc_corp_audience=graticule",
			"NEO4J_dbms_security_ldap_authorization_system__password_FILE=" + password,
		},
	})
	if err == nil {
		err = cfg.SignOn.Validate()
	}
	if err != nil || len(warnings) > 0 {
		t.Fatal(err, warnings)
	}
	want := node.OIDCProvider{
		DiscoveryURI: "https://id.example/d", Audience: "graticule", GroupsClaim: "groups", TokenParams: "client_secret=canary;a=b",
	}
	if ldap := cfg.SignOn.LDAP; cfg.SignOn.OIDC["corp"] != want || ldap.SystemPassword != "canary" || ldap.CacheTTL >= 0 ||
		ldap.RoleMapping != `"cn=a,dc=x"=reader;"cn=b,dc=x"=admin` {
		t.Errorf("read %+v", cfg.SignOn)
	}
	if shown := fmt.Sprint(cfg.Settings); strings.Contains(shown, "canary") || !strings.Contains(shown, "client_secret=*****;a=b") {
		t.Error("SHOW SETTINGS must have the provider's settings without their secrets")
	}
}

func TestWrongSignOnSettingsAreNamed(t *testing.T) {
	const corp = "dbms.security.authentication_providers=oidc-corp\ndbms.security.oidc.corp."
	for text, want := range map[string]string{
		"dbms.security.authentication_providers=plugin-x":        "want native, ldap or oidc-NAME",
		"dbms.security.authorization_providers=ldap":             "use_system_account",
		"dbms.security.oidc.corp.audience=a":                     "not listed in",
		"dbms.security.provider_ca_file=/nonexistent/ca":         "provider_ca_file",
		"dbms.security.ldap.authentication.mechanism=DIGEST-MD5": "Only simple binds",
		"server.logs.security.destination=syslog":                "FILE, STREAM, OFF",
		corp + "issuer=i":                           "audience is required",
		corp + "audience=a":                         "only the role PUBLIC",
		corp + "jwks_uri=http://id.example/keys":    "only on loopback",
		corp + "claims.group=g":                     "Check its spelling",
		corp + "config=code_challenge_method=plain": "S256",
	} {
		cfg, warnings, err := Load(Sources{File: strings.NewReader(text)})
		if got := fmt.Sprint(warnings, err, cfg.SignOn.Validate()); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
