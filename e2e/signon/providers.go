package main

import (
	_ "embed"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"graticule/internal/testing/idp"
)

// Every secret of this test begins with canary, which no log may contain.
const (
	canary         = "canary"
	oidcPassword   = "canary-of-oidc"
	ldapPassword   = "canary-of-ldap"
	searchPassword = "canary-of-search"
	nativePassword = "canary-of-native"

	base      = "dc=example,dc=com"
	grace     = "uid=grace,ou=users," + base
	analysts  = "cn=analysts,ou=groups," + base
	employees = "cn=employees,ou=groups," + base
	searcher  = "cn=graticule," + base
)

//go:embed realm.json
var realm string

// providers says where the identity providers listen.
type providers struct {
	discovery, tokenEndpoint string
	ldap, ldaps, caFile      string
	stop                     func()
}

func (r *run) inProcessProviders() providers {
	issuer := idp.NewIssuer(6*time.Second, map[string]idp.Account{"ada": {Password: oidcPassword, Groups: []string{"engineers"}}})
	directory := idp.NewDirectory(map[string]idp.Entry{
		searcher:  {"userpassword": {searchPassword}},
		grace:     {"objectclass": {"inetOrgPerson"}, "uid": {"grace"}, "userpassword": {ldapPassword}, "memberof": {analysts}},
		analysts:  {"objectclass": {"groupOfNames"}, "member": {grace}},
		employees: {"objectclass": {"groupOfNames"}, "member": {analysts}},
	})
	return providers{
		discovery: issuer.Discovery(), tokenEndpoint: issuer.URL + "/token", ldap: directory.Address, ldaps: directory.TLSAddress,
		caFile: r.write("ldap.crt", string(directory.Certificate.Public)),
		stop:   func() { issuer.Close(); directory.Close() },
	}
}

const slapdConf = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload memberof
TLSCertificateFile DIR/ldap.crt
TLSCertificateKeyFile DIR/ldap.key
security tls=1
allow bind_anon_dn
database mdb
suffix "` + base + `"
directory DIR/ldap
overlay memberof
access to attrs=userPassword by anonymous auth by * none
access to * by dn.exact="` + searcher + `" read by self read by users search by * none
`

// ldif has memberOf spelled out, because slapadd runs no overlay.
const ldif = `dn: ` + base + `
objectClass: domain

dn: ` + searcher + `
objectClass: applicationProcess
objectClass: simpleSecurityObject
userPassword: ` + searchPassword + `

dn: ou=users,` + base + `
objectClass: organizationalUnit

dn: ou=groups,` + base + `
objectClass: organizationalUnit

dn: ` + grace + `
objectClass: inetOrgPerson
cn: Grace
sn: Example
userPassword: ` + ldapPassword + `
memberOf: ` + analysts + `

dn: ` + analysts + `
objectClass: groupOfNames
member: ` + grace + `

dn: ` + employees + `
objectClass: groupOfNames
member: ` + analysts + `
`

func (r *run) realProviders(keycloakHome, console string) providers {
	address := freeAddress()
	_, port, _ := net.SplitHostPort(address)
	check(os.RemoveAll(filepath.Join(keycloakHome, "data")))
	check(os.MkdirAll(filepath.Join(keycloakHome, "data/import"), 0o755))
	check(os.WriteFile(filepath.Join(keycloakHome, "data/import/corp-realm.json"), []byte(strings.ReplaceAll(realm, "CONSOLE", console)), 0o600))
	keycloak := r.startProvider("keycloak", filepath.Join(keycloakHome, "bin/kc.sh"),
		"start-dev", "--import-realm", "--http-host=127.0.0.1", "--http-port="+port)

	issuer, certificate := "http://"+address+"/realms/corp", idp.NewCertificate()
	p := providers{
		discovery: issuer + "/.well-known/openid-configuration", tokenEndpoint: issuer + "/protocol/openid-connect/token",
		ldap: freeAddress(), ldaps: freeAddress(), caFile: r.write("ldap.crt", string(certificate.Public)),
	}
	r.write("ldap.key", string(certificate.Key))
	check(os.Mkdir(filepath.Join(r.dir, "ldap"), 0o700))
	conf := r.write("slapd.conf", strings.ReplaceAll(slapdConf, "DIR", r.dir))
	must(r.output(nil, "slapadd", "-f", conf, "-l", r.write("directory.ldif", ldif)))
	slapd := r.startProvider("slapd", "slapd", "-d", "0", "-f", conf, "-h", fmt.Sprintf("ldap://%s ldaps://%s", p.ldap, p.ldaps))
	slapd.await(func() bool {
		c, err := net.Dial("tcp", p.ldap)
		return err == nil && c.Close() == nil
	})
	keycloak.await(answers(p.discovery))
	p.stop = func() { keycloak.stop(); slapd.stop() }
	return p
}

func answers(url string) func() bool {
	return func() bool {
		response, err := http.Get(url)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}
}
