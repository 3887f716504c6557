package config

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"graticule/node"
)

const clusterPolicy = "dbms.ssl.policy.cluster."

// policySettings are the parts of Neo4j's SSL policies beyond a client port's own certificate.
func policySettings() []setting {
	all := []setting{
		{clusterPolicy + "enabled", "false", "Whether the cluster port uses this policy's files instead of the secret; " +
			"server.cluster.tls.certificate wins.", kind{valid: aBoolean}},
		{clusterPolicy + "base_directory", "certificates/cluster", "Folder of the policy's files.", kind{valid: aPath}},
		{clusterPolicy + "public_certificate", "public.crt", "PEM certificate.", kind{valid: aPath}},
		{clusterPolicy + "private_key", "private.key", "PEM key, not encrypted.", kind{valid: aPath}},
		{clusterPolicy + "trusted_dir", "trusted", "Folder of the authorities of all servers.", kind{valid: aPath}},
	}
	for _, scope := range []string{"bolt", "https"} {
		of := func(valid string, read func(*node.TLSPolicy, string) error) kind {
			return kind{valid: valid, read: func(c *node.Config, v string) error {
				if scope == "bolt" {
					return read(&c.BoltPolicy, v)
				}
				return read(&c.HTTPSPolicy, v)
			}}
		}
		prefix := "dbms.ssl.policy." + scope + "."
		all = append(all,
			setting{prefix + "client_auth", "NONE", "Whether TLS clients must present a trusted certificate.",
				of("One of [NONE, OPTIONAL, REQUIRE].", clientAuth)},
			setting{prefix + "trusted_dir", "trusted", "Folder of the authorities of client certificates, read at startup.",
				kind{valid: aPath}},
			setting{prefix + "tls_versions", "TLSv1.2,TLSv1.3", "Allowed versions; older ones are never used.",
				of("A comma-separated list.", tlsVersions)},
			setting{prefix + "ciphers", "", "Allowed cipher suites of TLS 1.2; those of TLS 1.3 cannot be restricted.",
				of("A comma-separated list.", ciphers)},
		)
	}
	return all
}

func clientAuth(p *node.TLSPolicy, v string) error {
	var ok bool
	p.ClientAuth, ok = map[string]tls.ClientAuthType{
		"NONE": tls.NoClientCert, "OPTIONAL": tls.VerifyClientCertIfGiven, "REQUIRE": tls.RequireAndVerifyClientCert,
	}[strings.ToUpper(v)]
	if !ok {
		return fmt.Errorf("%q: want NONE, OPTIONAL or REQUIRE", v)
	}
	return nil
}

func listHas(list, item string) bool {
	return slices.ContainsFunc(strings.Split(list, ","), func(s string) bool {
		return strings.EqualFold(strings.TrimSpace(s), item)
	})
}

func tlsVersions(p *node.TLSPolicy, v string) error {
	switch older, newer := listHas(v, "TLSv1.2"), listHas(v, "TLSv1.3"); {
	case v == "", older && newer:
	case older:
		p.MaxVersion = tls.VersionTLS12
	case newer:
		p.MinVersion = tls.VersionTLS13
	default:
		return fmt.Errorf("%q: want TLSv1.2, TLSv1.3 or both", v)
	}
	return nil
}

func ciphers(p *node.TLSPolicy, v string) error {
	p.Ciphers = nil
	for _, suite := range tls.CipherSuites() {
		if listHas(v, suite.Name) {
			p.Ciphers = append(p.Ciphers, suite.ID)
		}
	}
	if p.Ciphers == nil && v != "" {
		return fmt.Errorf("%q has no supported suite, such as TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", v)
	}
	return nil
}

// policyFiles finds the files that policySettings name, and notes policies that do not protect what they seem to.
func (in *inspection) policyFiles() {
	file := func(scope, name, initial string) string {
		prefix := "dbms.ssl.policy." + scope + "."
		if name = cmp.Or(in.given[prefix+name], initial); filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(cmp.Or(in.given[prefix+"base_directory"], "certificates/"+scope), name)
	}
	cfg := &in.cfg
	cfg.BoltPolicy.Trusted = file("bolt", "trusted_dir", "trusted")
	cfg.HTTPSPolicy.Trusted = file("https", "trusted_dir", "trusted")
	if in.on(clusterPolicy+"enabled") && cfg.Identity.Certificate == "" {
		cfg.Identity = node.TLSFiles{
			Certificate: file("cluster", "public_certificate", "public.crt"),
			Key:         file("cluster", "private_key", "private.key"),
			CA:          file("cluster", "trusted_dir", "trusted"),
		}
	}
	const https = "dbms.ssl.policy.https.enabled"
	if a, given := in.from[https]; given && !in.on(https) && in.on("server.https.enabled") {
		in.note(slog.LevelError, unsupported, a, "HTTPS needs its policy: set %s=true or server.https.enabled=false", https)
	}
	if cfg.BoltPolicy.ClientAuth == tls.RequireAndVerifyClientCert && !cfg.TLSOnly {
		in.note(slog.LevelWarn, honoured, in.from["dbms.ssl.policy.bolt.client_auth"],
			"plain Bolt connections need no certificate: set server.bolt.tls_level=REQUIRED")
	}
}
