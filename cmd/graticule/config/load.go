package config

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strings"

	"graticule/node"
)

// Sources are the places settings come from, weakest first.
type Sources struct {
	File  io.Reader         // neo4j.conf style: Java properties; nil means none
	Env   []string          // as os.Environ gives it
	Flags map[string]string // setting name to value

	APOC           io.Reader // apoc.conf, read after File; nil means none
	ExpandCommands bool      // run values of the form $(command)
}

// containerOnly are NEO4J_ variables of container images that are not settings.
var containerOnly = map[string]bool{
	"NEO4J_AUTH": true, "NEO4J_ACCEPT_LICENSE_AGREEMENT": true, "NEO4J_PLUGINS": true, "NEO4J_HOME": true, "NEO4J_CONF": true,
	"NEO4J_EDITION": true, "NEO4J_URI": true, "NEO4J_USERNAME": true, "NEO4J_PASSWORD": true, "NEO4J_DATABASE": true,
	"NEO4J_AUTH_PATH": true, "NEO4J_SHA256": true, "NEO4J_TARBALL": true, "NEO4J_DEBUG": true, "NEO4J_TOKEN": true,
}

// Load reads all sources into a Config. The warnings name settings that are
// not known or not supported; the error names every value that cannot be read.
func Load(s Sources) (cfg node.Config, warnings []string, err error) {
	in, err := inspect(s)
	for _, f := range in.findings {
		if f.level >= slog.LevelWarn {
			warnings = append(warnings, f.text)
		}
	}
	return in.cfg, warnings, err
}

// defaultHosts fills in the hosts that listen and advertised addresses left out.
func defaultHosts(cfg *node.Config, given map[string]string) {
	listen, advertised := given["server.default_listen_address"], given["server.default_advertised_address"]
	for _, d := range []struct {
		addr *node.Address
		port string
	}{{&cfg.Bolt, "7687"}, {&cfg.HTTP, "7474"}, {&cfg.HTTPS, "7473"}, {&cfg.Cluster, "6000"}} {
		if listen != "" && (d.addr.Listen == "" || strings.HasPrefix(d.addr.Listen, ":")) {
			d.addr.Listen = withHost(listen, d.addr.Listen, d.port)
		}
		if advertised != "" && (d.addr.Advertised == "" || strings.HasPrefix(d.addr.Advertised, ":")) {
			port := d.addr.Advertised
			if port == "" {
				if _, p, err := net.SplitHostPort(d.addr.Listen); err == nil {
					port = ":" + p
				}
			}
			d.addr.Advertised = withHost(advertised, port, d.port)
		}
	}
}

// policies finds the certificates of the doors that have an SSL policy.
func policies(cfg *node.Config, given map[string]string) error {
	for _, p := range []struct {
		switched, prefix, dir string
		files                 *node.TLSFiles
	}{
		{"dbms.ssl.policy.bolt.enabled", "dbms.ssl.policy.bolt.", "certificates/bolt", &cfg.BoltTLS},
		{"server.https.enabled", "dbms.ssl.policy.https.", "certificates/https", &cfg.HTTPSTLS},
	} {
		var on bool
		if v := given[p.switched]; v != "" {
			if err := boolean(func(*node.Config) *bool { return &on }).read(cfg, v); err != nil {
				return fmt.Errorf("setting %s: %w", p.switched, err)
			}
		}
		if !on || p.files.Certificate != "" {
			continue
		}
		file := func(setting, initial string) string {
			name := cmp.Or(given[p.prefix+setting], initial)
			if filepath.IsAbs(name) {
				return name
			}
			return filepath.Join(cmp.Or(given[p.prefix+"base_directory"], p.dir), name)
		}
		*p.files = node.TLSFiles{Certificate: file("public_certificate", "public.crt"), Key: file("private_key", "private.key")}
	}
	if strings.EqualFold(given["server.bolt.tls_level"], "DISABLED") {
		cfg.BoltTLS = node.TLSFiles{}
	}
	return nil
}

func withHost(host, port, fallback string) string {
	if port = strings.TrimPrefix(port, ":"); port == "" {
		port = fallback
	}
	return net.JoinHostPort(strings.Trim(host, "[]"), port)
}

// envName gives the environment variable of a setting: "_" doubles, "." becomes "_".
func envName(prefix, name string) string {
	return prefix + strings.ReplaceAll(strings.ReplaceAll(name, "_", "__"), ".", "_")
}

// auth reads NEO4J_AUTH: user/password or none.
func auth(cfg *node.Config, value string) error {
	if value == "none" {
		cfg.NoAuth = true
		return nil
	}
	user, password, ok := strings.Cut(value, "/")
	if !ok || user == "" || password == "" {
		return fmt.Errorf("NEO4J_AUTH: want user/password or none")
	}
	if user != "neo4j" {
		return fmt.Errorf("NEO4J_AUTH: the first user is neo4j; want neo4j/password, not %s/…", user)
	}
	cfg.User, cfg.Password = user, password
	return nil
}

func unknown[V any](name string, known map[string]V) string {
	best, distance := "", len(name)/3+1
	for k := range known {
		if d := editDistance(name, k, distance); d < distance || (d == distance && best != "" && k < best) {
			best, distance = k, d
		}
	}
	if best == "" {
		return fmt.Sprintf("unknown setting %s is ignored", name)
	}
	return fmt.Sprintf("unknown setting %s is ignored; did you mean %s?", name, best)
}

// editDistance gives the Levenshtein distance of a and b, or limit+1 once it exceeds limit.
func editDistance(a, b string, limit int) int {
	if len(a)-len(b) > limit || len(b)-len(a) > limit {
		return limit + 1
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diagonal := row[0]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			diagonal, row[j] = row[j], min(row[j]+1, row[j-1]+1, diagonal+cost)
		}
	}
	return row[len(b)]
}
