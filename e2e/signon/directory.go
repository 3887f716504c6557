package main

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/testing/idp"
)

const (
	manager      = "cn=manager," + base
	limited      = "cn=limited," + base // searches under slapd's default size limit
	paged        = "cn=paged," + base   // and this one may go past it in pages
	manyGroups   = 2000
	unauthorized = "Neo.ClientError.Security.Unauthorized"
)

// casesConf follows docs/openldap.md, with a password policy.
const casesConf = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
database mdb
suffix "` + base + `"
rootdn "` + manager + `"
rootpw ` + searchPassword + `
directory DIR
dbnosync
maxsize 100000000
overlay ppolicy
ppolicy_default "cn=policy,` + base + `"
index objectClass,uid,member eq
limits dn.exact="` + searcher + `" size=5000
limits dn.exact="` + paged + `" size.prtotal=unlimited
access to attrs=userPassword by anonymous auth by * none
access to * by dn.one="` + base + `" read by self read by * none
`

func userDN(name string) string { return "uid=" + name + ",ou=users," + base }

// casesLDIF has max in so many groups that only the last one, after every limit, leads to a role.
func casesLDIF() string {
	var b strings.Builder
	entry := func(dn string, lines ...string) { fmt.Fprintf(&b, "dn: %s\n%s\n\n", dn, strings.Join(lines, "\n")) }
	entry(base, "objectClass: domain")
	entry("cn=policy,"+base, "objectClass: device", "objectClass: pwdPolicy", "pwdAttribute: 2.5.4.35", "pwdLockout: TRUE")
	for _, dn := range []string{searcher, limited, paged} {
		entry(dn, "objectClass: applicationProcess", "objectClass: simpleSecurityObject", "userPassword: "+searchPassword)
	}
	entry("ou=users,"+base, "objectClass: organizationalUnit")
	entry("ou=groups,"+base, "objectClass: organizationalUnit")
	for _, name := range []string{"carl", "max", "lena", "dora"} {
		entry(userDN(name), "objectClass: inetOrgPerson", "cn: "+name, "sn: Example", "userPassword: "+ldapPassword)
	}
	last := ""
	for i := range manyGroups {
		last = fmt.Sprintf("cn=g%d,ou=groups,%s", i, base)
		entry(last, "objectClass: groupOfNames", "member: "+userDN("max"))
	}
	entry(analysts, "objectClass: groupOfNames", "member: "+userDN("carl"), "member: "+userDN("lena"), "member: "+userDN("dora"))
	entry(employees, "objectClass: groupOfNames", "member: "+last)
	return b.String()
}

// directoryCases tries against OpenLDAP what an imitation could get wrong: spellings, size limits and locks.
func (r *run) directoryCases() {
	address, dir := freeAddress(), filepath.Join(r.dir, "cases")
	check(os.Mkdir(dir, 0o700))
	conf := r.write("cases.conf", strings.ReplaceAll(casesConf, "DIR", dir))
	must(r.output(nil, "slapadd", "-q", "-f", conf, "-l", r.write("cases.ldif", casesLDIF())))
	slapd := r.startProvider("cases-slapd", "slapd", "-d", "0", "-f", conf, "-h", "ldap://"+address)
	defer slapd.stop()
	slapd.await(func() bool {
		c, err := net.Dial("tcp", address)
		return err == nil && c.Close() == nil
	})
	start := func(name, account, more string) server {
		return r.startServer(name, freeAddress(), providers{discovery: "http://" + freeAddress()}, `
dbms.security.auth_cache_ttl=1s
dbms.security.ldap.host=`+address+`
dbms.security.ldap.authorization.use_system_account=true
dbms.security.ldap.authorization.system_username=`+account+`
dbms.security.ldap.authorization.nested_groups_enabled=true
dbms.security.ldap.authorization.nested_groups_search_filter=(&(objectClass=groupOfNames)(member={0}))
`+more)
	}
	as := func(name string) neo4j.AuthToken { return neo4j.BasicAuth(name, ldapPassword, "") }

	s := start("by-template", searcher, "")
	byAttribute := start("by-attribute", paged, "dbms.security.ldap.authentication.search_for_attribute=true\n"+
		"dbms.security.ldap.authentication.attribute=uid")
	for _, each := range []server{s, byAttribute} {
		for _, name := range []string{"carl", "CARL", "carl ", "\uff43arl", strings.Repeat(" ", 600) + "carl"} {
			check(r.expect(each, as(name), "carl [PUBLIC editor]"))
		}
		check(r.expect(each, as("max"), "max [PUBLIC reader]"))
		each.awaitLogged(`"authenticatedUser":"carl","executingUser":"carl","provider":"ldap","dn":"` + userDN("carl"))
	}
	byAttribute.stop()
	passed("every spelling of a name has the entry's name and groups; 2,000 groups are read at once and in pages")

	short := start("size-limit", limited, "")
	check(r.expect(short, as("max"), "Neo.TransientError.Security.AuthProviderFailed"))
	short.awaitLogged("size limit is too low")
	short.stop()
	passed("a size limit refuses the login, and the log says why")

	r.endsWithTheAccount(s, address, "lena", "pwdAccountLockedTime", "000001010000Z")
	r.endsWithTheAccount(s, address, "dora", "", "")
	s.stop()
	checkNoSecrets(s.Log(), s.logs+"/security.log", s.logs+"/query.log")
	passed("a locked account ends its job like a deleted one")
}

func (s server) awaitLogged(text string) {
	s.await(func() bool { return strings.Contains(string(must(os.ReadFile(s.logs+"/security.log"))), text) })
}

// endsWithTheAccount starts a job, changes or deletes its user in the directory, and waits for the job's end.
func (r *run) endsWithTheAccount(s server, directory, user, attribute, value string) {
	token := neo4j.BasicAuth(user, ldapPassword, "")
	driver := must(neo4j.NewDriverWithContext("bolt://"+s.bolt, token))
	defer driver.Close(r.ctx)
	session := driver.NewSession(r.ctx, neo4j.SessionConfig{})
	defer session.Close(r.ctx)
	must(must(session.Run(r.ctx, "CALL apoc.periodic.repeat($user, 'RETURN 1', 1)", map[string]any{"user": user})).Consume(r.ctx))
	check(idp.Administer(directory, manager, searchPassword, userDN(user), attribute, value))
	deadline := time.Now().Add(time.Minute)
	s.await(func() bool {
		if time.Now().After(deadline) {
			panic("the job of " + user + " goes on")
		}
		for line := range strings.Lines(string(must(os.ReadFile(s.Log())))) {
			if strings.Contains(line, "job failed") && strings.Contains(line, "ldap:"+user) && strings.Contains(line, "AuthorizationExpired") {
				return true
			}
		}
		return false
	})
	check(r.expect(s, token, unauthorized))
}
