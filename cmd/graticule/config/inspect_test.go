package config

import (
	"bytes"
	"flag"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"graticule/node"
)

var update = flag.Bool("update", false, "rewrite docs/settings.md")

func TestReferenceIsCurrent(t *testing.T) {
	const page = "../../../docs/settings.md"
	if *update {
		if err := os.WriteFile(page, []byte(referencePage()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(page); err != nil || string(got) != referencePage() {
		t.Errorf("docs/settings.md is out of date (%v): go test ./cmd/graticule/config -run Reference -update", err)
	}
}

func tempFile(t *testing.T, name, text string) string {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func mustLoad(t *testing.T, file string, env ...string) node.Config {
	t.Helper()
	cfg, warnings, err := Load(Sources{File: strings.NewReader(file), Env: env})
	if err != nil || len(warnings) > 0 {
		t.Fatalf("%q %q: warnings %q, error %v", file, env, warnings, err)
	}
	return cfg
}

func TestJavaProperties(t *testing.T) {
	for file, want := range map[string]string{
		"# comment\rserver.name=a\r":         "a",
		"! comment \\\nserver.name: a":       "a",
		"  server.name \t a b ":              "a b",
		"server.name = =a:b#c":               "=a:b#c",
		"server.\\\r\n name=a,\\\r\n  #b\\":  "a,#b",
		"server.name=a\\\\\nserver.zone=b":   `a\`,
		`server.name=\u00e9\:\t\ud83d\ude00`: "é:\t😀",
		"server.name=Z\xfcrich":              "Zürich",
		`server.name=C:\new\data`:            `C:\new\data`,
	} {
		if got := mustLoad(t, file).Name; got != want {
			t.Errorf("%q gives %q, want %q", file, got, want)
		}
	}
	if got := mustLoad(t, `server.cluster.secret=a\tb\\c`).Secret; got != `a\tb\\c` {
		t.Errorf("the secret became %q", got)
	}
	for file, want := range map[string]string{
		"\n[section]": "line 2", "a\x00=\x00": "UTF-16", "\r\rdb.transaction.timeout: soon": "line 3",
	} {
		if _, _, err := Load(Sources{File: strings.NewReader(file)}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", file, err, want)
		}
	}
}

func FuzzProperties(f *testing.F) {
	f.Add("a\\\r\n b:\\u00e9\n!c\ndbms.cluster.discovery.endpoints=[::1],b:5000")
	f.Fuzz(func(t *testing.T, file string) {
		if cfg, _, err := Load(Sources{File: strings.NewReader(file)}); err == nil && len(cfg.Settings) == 0 {
			t.Error("neither settings nor an error")
		}
	})
}

func TestSecretsFromFiles(t *testing.T) {
	login, key := tempFile(t, "auth", "neo4j/pass/word 1\r\n"), tempFile(t, "key", "$(shared)\n")
	for _, name := range []string{"NEO4J_AUTH_FILE", "NEO4J_AUTH_PATH", "GRATICULE_AUTH_FILE"} {
		cfg := mustLoad(t, "", name+"="+login, "NEO4J_AUTH=none",
			"NEO4J_server_cluster_secret_FILE="+key, "NEO4J_server_cluster_secret=plain")
		if cfg.Password != "pass/word 1" || cfg.NoAuth || cfg.Secret != "$(shared)" {
			t.Errorf("%s: password %q, no auth %t, secret %q", name, cfg.Password, cfg.NoAuth, cfg.Secret)
		}
	}
	for _, name := range []string{"NEO4J_AUTH_FILE", "NEO4J_server_cluster_secret_FILE"} {
		for _, file := range []string{key + ".missing", tempFile(t, "empty", "\n"), t.TempDir()} {
			if _, _, err := Load(Sources{Env: []string{name + "=" + file}}); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s=%s: %v", name, file, err)
			}
		}
	}
}

func TestDiscoveryOfEveryNeo4jVersion(t *testing.T) {
	const v1, hosts = "dbms.cluster.discovery.endpoints=", "\nserver.default_listen_address=0.0.0.0\n"
	for file, want := range map[string][]string{ // listen address, advertised address, seeds
		"dbms.cluster.discovery.v2.endpoints=a:6000\n" + v1 + "a:5000":       {"", "", "a:6000"},
		v1 + "a:7,b:8\nserver.cluster.listen_address=c:9":                    {"c:9", "", "a:7", "b:8"},
		v1 + "a:5000,b" + hosts + "server.cluster.advertised_address=a:6000": {"0.0.0.0:5000", "a:5000", "a:5000", "b:5000"},
		v1 + "a:5001\nserver.discovery.listen_address=a:5002":                {"a:5002", "", "a:5001"},
		"causal_clustering.initial_discovery_members=a:5000":                 {"localhost:5000", "", "a:5000"},
		endpoints + "=a:6000" + hosts + raftAdvertised + "=b:7000":           {"0.0.0.0:6000", "b:6000", "a:6000"},
	} {
		cfg := mustLoad(t, file)
		if got := append([]string{cfg.Cluster.Listen, cfg.Cluster.Advertised}, cfg.Seeds...); !reflect.DeepEqual(got, want) {
			t.Errorf("%q gives %q, want %q", file, got, want)
		}
	}
}

func TestCurrentNameWinsOverAlias(t *testing.T) {
	cfg := mustLoad(t, "server.bolt.listen_address=a:1",
		"NEO4J_dbms_connector_bolt_listen__address=b:2", "NEO4J_dbms_connector_http_listen__address=c:3")
	if cfg.Bolt.Listen != "a:1" || cfg.HTTP.Listen != "c:3" {
		t.Errorf("Bolt %v, HTTP %v", cfg.Bolt, cfg.HTTP)
	}
}

func TestUnsupportedSettingsStopOnlyAFirstStart(t *testing.T) {
	existing := filepath.Dir(tempFile(t, "server-id", "id"))
	for file, want := range map[string]string{
		"dbms.security.auth_providers=ldap,native": "dbms.security.authentication_providers",
		"dbms.ssl.policy.bolt.enabeld=true":        "spelling",
		"dbms.mode=CORE":                           "default_primaries_count",
		"server.name=$(hostname)":                  "--expand-commands",
		strictValidation + "=true\nserver.nam=a":   "did you mean server.name",
	} {
		var out bytes.Buffer
		log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelError}))
		o := Flags{file: tempFile(t, "neo4j.conf", file), data: t.TempDir()}
		if _, err := o.Config(log); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("first start with %q: %v", file, err)
		}
		o.data = existing
		if _, err := o.Config(log); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("restart with %q: %v, log %q", file, err, &out)
		}
	}
	mustLoad(t, "dbms.security.authentication_providers=native\nserver.jvm.additional=a\nserver.jvm.additional=b")
	mustLoad(t, "dbms.mode=CORE", "NEO4J_dbms_mode=single")
}

func TestCheckCommand(t *testing.T) {
	for _, c := range []struct {
		file, want string
		valid      bool
	}{
		{"server.name=$(sh -c 'echo a  b')", "server.name=a b", true},
		{"server.name=$(sh -c 'echo broken >&2; exit 3')", "broken", false},
		{"server.cluster.secret=hidden", "secret=*****", true},
		{"server.region=eu # main", "part of the value", true},
		{"db.tx_log.rotation.size=1m", "irrelevant", true},
		{"server.name=a\nserver.name=b", "replaces the value of configuration line 1", true},
		{"dbms.security.ldap.authentication.mechanism=GSSAPI", "unsupported", false},
		{"server.bolt.listen_address=a:99999", "65535", false},
	} {
		var out bytes.Buffer
		cmd := Command()
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SetArgs([]string{"check", "--expand-commands", tempFile(t, "neo4j.conf", c.file)})
		if err := cmd.Execute(); (err == nil) != c.valid || !strings.Contains(out.String(), c.want) {
			t.Errorf("%q: %v\n%s", c.file, err, &out)
		}
	}
}

// The names are those of SHOW SETTINGS at Neo4j Community 5.26.
func TestEveryNeo4jSettingHasAClass(t *testing.T) {
	names, err := os.ReadFile("testdata/neo4j-5.26-settings.txt")
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(string(names)) {
		_, known := lookup(settings(), assignment{name: name})
		if group, _ := foreignGroupOf(assignment{name: name}); !known && group == nil {
			t.Errorf("%s is neither a setting nor in foreignGroups", name)
		}
	}
}
