package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
	"golang.org/x/sync/errgroup"

	"graticule/internal/testing/process"
)

const binary = "bin/graticule"

func main() {
	keycloak := flag.String("keycloak", "", "folder of an unpacked Keycloak; also starts OpenLDAP")
	onlyLDAP := flag.Bool("ldap", false, "run only the cases that need OpenLDAP and nothing else")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	r := &run{ctx: ctx, dir: must(os.MkdirTemp("", "signon-"))}
	defer func() { // also after a failure, which is a panic
		for _, p := range r.started {
			p.stop()
		}
	}()
	fmt.Println("logs are in", r.dir, "until the test has passed")
	if *onlyLDAP || *keycloak != "" {
		r.directoryCases()
	}
	if !*onlyLDAP {
		r.test(*keycloak)
	}
	check(os.RemoveAll(r.dir))
}

func passed(what string) { fmt.Println("ok ", what) }

// server is a Graticule server.
type server struct {
	*service
	bolt, http, logs string
}

func (r *run) startServer(name, http string, p providers, ldapSettings string) server {
	s := server{bolt: freeAddress(), http: http, logs: filepath.Join(r.dir, name, "logs")}
	conf := r.write(name+".conf", `
server.directories.data=`+filepath.Join(r.dir, name)+`
server.bolt.listen_address=`+s.bolt+`
server.http.listen_address=`+http+`
server.cluster.listen_address=`+freeAddress()+`
db.logs.query.enabled=VERBOSE
server.logs.query.destination=FILE
dbms.security.authentication_providers=oidc-corp,ldap,native
dbms.security.authorization_providers=oidc-corp,ldap,native
dbms.security.provider_ca_file=`+p.caFile+`

dbms.security.oidc.corp.display_name=Keycloak
dbms.security.oidc.corp.well_known_discovery_uri=`+p.discovery+`
dbms.security.oidc.corp.audience=graticule
dbms.security.oidc.corp.params=client_id=graticule;response_type=code;scope=openid profile
dbms.security.oidc.corp.claims.username=preferred_username
dbms.security.oidc.corp.claims.groups=groups
dbms.security.oidc.corp.authorization.group_to_role_mapping=engineers=admin

dbms.security.ldap.authentication.user_dn_template=uid={0},ou=users,`+base+`
dbms.security.ldap.authorization.user_search_base=`+base+`
dbms.security.ldap.authorization.group_to_role_mapping="`+analysts+`"=editor;"`+employees+`"=reader
`+ldapSettings)
	env := append(os.Environ(),
		"NEO4J_AUTH=neo4j/"+nativePassword, "OTEL_TRACES_EXPORTER=console", "OTEL_TRACES_SAMPLER=always_on",
		"NEO4J_dbms_security_ldap_authorization_system__password_FILE="+r.write("search-password", searchPassword+"\n"),
	)
	s.service = r.adopt(process.Server{
		Binary: binary, Args: []string{"--config", conf, "--log-level=debug"}, Env: env, Log: r.logFile(name),
	}.Start())
	s.await(answers("http://" + http + "/ready"))
	return s
}

func (r *run) test(keycloak string) {
	http := freeAddress()
	var p providers
	if keycloak != "" {
		p = r.realProviders(keycloak, "http://"+http)
	} else {
		p = r.inProcessProviders()
	}
	s := r.startServer("server", http, p, `
dbms.security.ldap.host=ldap://`+p.ldap+`
dbms.security.ldap.use_starttls=true
dbms.security.ldap.authorization.use_system_account=true
dbms.security.ldap.authorization.system_username=`+searcher+`
dbms.security.ldap.authorization.nested_groups_enabled=true
dbms.security.ldap.authorization.nested_groups_search_filter=(&(objectClass=groupOfNames)(member={0}))`)
	r.clients(s, p)
	r.commands(s, p)
	if keycloak != "" {
		r.refusals(s, p)
	}

	second := r.startServer("second", freeAddress(), p, "dbms.security.ldap.host=ldaps://"+p.ldaps)
	check(r.expect(second, neo4j.BasicAuth("grace", ldapPassword, ""), "grace [PUBLIC editor]"))
	passed("ldaps, searching as the user")

	r.outage(s, p)
	for _, each := range []server{s, second} {
		settings := must(r.output([]string{"NEO4J_USERNAME=neo4j", "NEO4J_PASSWORD=" + nativePassword},
			binary, "shell", "-a", "bolt://"+each.bolt, "SHOW SETTINGS YIELD *; SHOW USERS WITH AUTH; SHOW TRANSACTIONS YIELD *;"))
		each.stop()
		checkNoSecrets(r.write("show.out", settings), each.Log(), each.logs+"/security.log", each.logs+"/query.log")
	}
	passed("no token or password in a log, a span or SHOW")
}

// clients runs each driver and the browser. They mostly wait for tokens to expire, so several run at once.
func (r *run) clients(s server, p providers) {
	env := []string{
		"SIGNON_BOLT=neo4j://" + s.bolt, "SIGNON_CONSOLE=http://" + s.http, "SIGNON_TOKEN_ENDPOINT=" + p.tokenEndpoint,
		"SIGNON_OIDC_PASSWORD=" + oidcPassword, "SIGNON_LDAP_PASSWORD=" + ldapPassword,
	}
	var group errgroup.Group
	group.SetLimit(5)
	client := func(name, program string, args ...string) {
		group.Go(func() error {
			_, err := r.output(env, program, args...)
			if err == nil {
				passed(name)
			}
			return err
		})
	}
	client("the console in Chromium", "npm", "--prefix", "console", "test", "--", "--project", "signon")
	for _, dir := range installed("java") {
		client(filepath.Base(dir), "java", "-XX:TieredStopAtLevel=1", "-cp", dir+"/classes:"+dir+"/dependency/*", "tour.SignOn")
	}
	for _, dir := range installed("python") {
		client(filepath.Base(dir), dir+"/bin/python", "e2e/signon/client.py")
	}
	for _, dir := range installed("javascript") {
		check(os.WriteFile(dir+"/signon.mjs", must(os.ReadFile("e2e/signon/client.mjs")), 0o644)) // beside its modules
		client(filepath.Base(dir), "node", dir+"/signon.mjs")
	}
	group.Go(func() error { return r.goDriver(s, p) })
	check(group.Wait())
}

func installed(driver string) []string {
	dirs := must(filepath.Glob("build/" + driver + "-[0-9]*"))
	if dirs == nil {
		panic("no driver for " + driver + " is installed: run scripts/signon-test")
	}
	return dirs
}

func (r *run) commands(s server, p providers) {
	file := r.write("token", must(p.token("graticule")))
	out := must(r.output(nil, binary, "shell", "-a", "neo4j://"+s.bolt, "--token-file", file, "SHOW CURRENT USER YIELD user"))
	if !strings.Contains(out, `"ada"`) {
		panic("the shell printed " + out)
	}
	backups := filepath.Join(r.dir, "backups")
	check(os.Mkdir(backups, 0o700))
	must(r.output([]string{"NEO4J_TOKEN=" + must(p.token("graticule"))}, binary, "backup", "--all", "--from", s.http, "--to-path", backups))
	logged := regexp.MustCompile(`"event":"backup","outcome":"success","authenticatedUser":"ada".*"provider":"oidc-corp"`)
	s.await(func() bool { return logged.Match(must(os.ReadFile(s.logs + "/security.log"))) })
	passed("the shell and a backup with a token")
}

// refusals needs Keycloak's second client. The Go tests of package node try many more tokens.
func (r *run) refusals(s server, p providers) {
	parts, other := strings.Split(must(p.token("graticule")), "."), must(p.token("other"))
	for _, token := range []string{other, parts[0] + "." + parts[1] + "." + strings.Split(other, ".")[2]} {
		check(r.expect(s, neo4j.BearerAuth(token), "Neo.ClientError.Security.Unauthorized"))
	}
	passed("another client's token and a wrong signature are refused")
}

func (r *run) outage(s server, p providers) {
	token := must(p.token("graticule"))
	p.stop()
	switch got := r.whoAmI(s, neo4j.BearerAuth(token)); got {
	case "ada [PUBLIC admin]", "Neo.ClientError.Security.TokenExpired": // expiry is reported only under a valid signature
	default:
		panic("a token during the outage: " + got)
	}
	check(errors.Join(
		r.expect(s, neo4j.BasicAuth("grace", ldapPassword, ""), "grace [PUBLIC editor reader]"),
		r.expect(s, neo4j.BasicAuth("uncached", ldapPassword, ""), "Neo.TransientError.Security.AuthProviderFailed"),
		r.expect(s, neo4j.BasicAuth("neo4j", nativePassword, ""), "neo4j [PUBLIC admin]"),
	))
	passed("cached keys, cached logins and native users work while both providers are down")
}

var secret = regexp.MustCompile(`.*(` + canary + `|eyJ[\w-]{8,}).*`)

func checkNoSecrets(files ...string) {
	for _, file := range files {
		text := must(os.ReadFile(file))
		if line := secret.Find(text); line != nil || len(text) == 0 {
			panic(fmt.Sprintf("%s is empty or has a secret: %s", file, line))
		}
	}
}
