package config

import (
	"fmt"
	"maps"
	"net/netip"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"graticule/graph/temporal"
	"graticule/internal/bytesize"
	"graticule/node"
)

// A setting is one name an operator may set.
type setting struct {
	name, initial, description string
	kind
}

// kind is what the value of a setting may be and how it is read; without read it is
// looked at elsewhere.
type kind struct {
	valid string // as SHOW SETTINGS tells it
	read  func(*node.Config, string) error
	live  bool // it may change while the server runs
}

// whileRunning makes the setting one that may change while the server runs.
func (k kind) whileRunning() kind { k.live = true; return k }

// What settings may be, in words.
const (
	aText     = "A string."
	aPath     = "A path."
	aBoolean  = "A boolean."
	aHost     = "A host name or an IP address."
	aNumber   = "An integer."
	aDuration = "A duration (valid units are `ns`, `μs`, `ms`, `s`, `m`, `h` and `d`; default unit is `s`)."
	aSize     = "A byte size (valid multipliers are `k`, `m`, `g` and `t`, with or without `B` or `iB`)."
)

// settings lists every setting by its Neo4j name where Neo4j has one.
func settings() []setting {
	return slices.Concat(generalSettings(), restrictionSettings(), archiveSettings(), policySettings(), signOnSettings())
}

func generalSettings() []setting {
	return append([]setting{
		{"server.name", "", "Name of this server in SHOW SERVERS.", text(func(c *node.Config) *string { return &c.Name })},
		{"server.directories.data", "data", "Folder of this server's data.", text(func(c *node.Config) *string { return &c.DataDir })},
		{"server.directories.import", "", "The only folder that LOAD CSV reads files from; unset turns file URLs off.", text(func(c *node.Config) *string { return &c.ImportDir })},
		{"internal.dbms.cypher_ip_blocklist", privateNetworks, "Comma-separated networks that LOAD CSV must not fetch from; at first every private one. Empty blocks none.", kind{valid: "A comma-separated list of networks such as `10.0.0.0/8`.", read: blockNetworks}},
		{"server.default_listen_address", "localhost", "Interface of listen addresses that name none.", kind{valid: aHost}},
		{"server.default_advertised_address", "localhost", "Host of advertised addresses that name none.", kind{valid: aHost}},
		{"server.bolt.listen_address", ":7687", "Where Bolt listens (TCP and WebSocket).", text(func(c *node.Config) *string { return &c.Bolt.Listen })},
		{"server.bolt.advertised_address", ":7687", "Bolt address advertised to drivers.", text(func(c *node.Config) *string { return &c.Bolt.Advertised })},
		{"server.http.listen_address", ":7474", "Where HTTP listens.", text(func(c *node.Config) *string { return &c.HTTP.Listen })},
		{"server.http.advertised_address", ":7474", "HTTP address advertised to clients.", text(func(c *node.Config) *string { return &c.HTTP.Advertised })},
		{"server.https.listen_address", ":7473", "Where HTTPS listens.", text(func(c *node.Config) *string { return &c.HTTPS.Listen })},
		{"server.https.advertised_address", ":7473", "HTTPS address advertised to clients.", text(func(c *node.Config) *string { return &c.HTTPS.Advertised })},
		{"server.http.allowed_hosts", "", "Comma-separated host names that HTTP answers to, besides addresses; .name for all below a name, * for any; unset means the server's own names.", list(func(c *node.Config) *[]string { return &c.AllowedHosts })},
		{"dbms.security.http_access_control_allow_origin", "", "Origin whose web pages may use HTTP, * for any; unset means any while clients must log in, and none otherwise.", text(func(c *node.Config) *string { return &c.AllowedOrigin })},
		{"server.cluster.listen_address", ":6000", "Where the QUIC endpoint between servers listens (UDP).", text(func(c *node.Config) *string { return &c.Cluster.Listen })},
		{"server.cluster.advertised_address", ":6000", "Cluster address advertised to other servers.", text(func(c *node.Config) *string { return &c.Cluster.Advertised })},
		{"server.cluster.secret", "", "Shared secret of the cluster; its certificates are derived from it.", text(func(c *node.Config) *string { return &c.Secret })},
		{"server.cluster.accepted_secret", "", "A second secret that other servers may hold, while the secret is rotated.", text(func(c *node.Config) *string { return &c.AcceptedSecret })},
		{"server.cluster.system_database_mode", "PRIMARY", "SECONDARY keeps this server from being chosen as a voter of the system database.", kind{valid: "One of [PRIMARY, SECONDARY].", read: systemMode}},
		{"dbms.cluster.self_healing.grace_period", "5m",
			"How long a server may be unreachable before its replicas are replaced; 0 or off disables self-healing.",
			kind{valid: aDuration + ", or off", read: gracePeriod}.whileRunning()},
		{"dbms.cluster.clone_name", "",
			"Starts copies of a cluster's data folders as a new cluster with another id; all its servers keep the same name.",
			text(func(c *node.Config) *string { return &c.CloneName })},
		{"server.cluster.max_format_level", "0", "Keeps the cluster at or below this format level, so that an upgrade can be rolled back; 0 means no limit.", integer(func(c *node.Config) *int { return &c.MaxFormatLevel })},
		{discoveryListen, ":5000", "Replaces server.cluster.listen_address when dbms.cluster.discovery.endpoints names discovery ports.", kind{valid: aText}},
		{discoveryAdvertised, ":5000", "Replaces server.cluster.advertised_address when dbms.cluster.discovery.endpoints names discovery ports.", kind{valid: aText}},
		{raftAdvertised, "", "Its host is advertised for a cluster port that listens on all interfaces, unless another setting names one.", kind{valid: aText}},
		{strictValidation, "false", "Whether an unknown setting stops a first start.", kind{valid: aBoolean}},
		{"server.shutdown.drain_time", "0s", "How long a stopping server fails /ready while it still serves, so that load balancers notice first.",
			duration(func(c *node.Config) *time.Duration { return &c.DrainTime })},
		{"server.region", "", "Region of this server.", text(func(c *node.Config) *string { return &c.Region })},
		{"server.zone", "", "Zone within the region.", text(func(c *node.Config) *string { return &c.Zone })},
		{"initial.server.tags", "", "Comma-separated tags of this server.", list(func(c *node.Config) *[]string { return &c.Tags })},
		{"initial.server.mode_constraint", "NONE", "NONE, PRIMARY or SECONDARY: which replicas the server may host.", upper(func(c *node.Config) *string { return &c.ModeConstraint })},
		{"initial.server.allowed_databases", "", "Comma-separated databases that the server may hold; empty: any.", list(func(c *node.Config) *[]string { return &c.AllowedDatabases })},
		{"initial.server.denied_databases", "", "Comma-separated databases that the server must not hold.", list(func(c *node.Config) *[]string { return &c.DeniedDatabases })},
		{"initial.dbms.default_primaries_count", "1", "Primaries of the default database and, in a cluster, of databases created without TOPOLOGY.", integer(func(c *node.Config) *int { return &c.DefaultPrimaries })},
		{"initial.dbms.default_secondaries_count", "0", "Secondaries of the default database and, in a cluster, of databases created without TOPOLOGY.", integer(func(c *node.Config) *int { return &c.DefaultSecondaries })},
		{"initial.dbms.default_database", "neo4j", "Name of the default database.", text(func(c *node.Config) *string { return &c.DefaultDatabase })},
		{"initial.dbms.automatically_enable_free_servers", "false", "Enable servers that join the cluster without ENABLE SERVER.", boolean(func(c *node.Config) *bool { return &c.AutoEnable })},
		{"dbms.cluster.endpoints", "", "Comma-separated cluster addresses of servers to find the cluster by.", list(func(c *node.Config) *[]string { return &c.Seeds })},
		{"dbms.cluster.discovery.resolver_type", "LIST", "How endpoints are found: LIST or DNS, which both resolve a name to all its addresses.", kind{valid: "One of [LIST, DNS].", read: resolver}},
		{"dbms.cluster.minimum_initial_system_primaries_count", "3", "Servers that must see each other to bootstrap a cluster.", integer(func(c *node.Config) *int { return &c.FoundingPrimaries })},
		{"dbms.cluster.raft.leader_transfer.balancing_strategy", "EQUAL_BALANCING", "EQUAL_BALANCING moves the leader of a database to where its writes have the lowest latency; NO_BALANCING leaves it where it is.", kind{valid: "One of [EQUAL_BALANCING, NO_BALANCING].", read: balancing}.whileRunning()},
		{leaderTag, "", "Tag of the servers that should lead databases; " + leaderTag + ".<database> is for one alone.", tagFor("").whileRunning()},
		{"dbms.security.auth_enabled", "true", "Whether clients must log in.", negated(func(c *node.Config) *bool { return &c.NoAuth })},
		{"dbms.security.auth_max_failed_attempts", "3", "Wrong passwords in a row that lock a user out of this server for a while; 0 means any number.", atLeast(0, func(c *node.Config) *int { return &c.Logins.FailuresMax })},
		{"dbms.security.auth_lock_time", "5s", "How long a locked-out user is refused, even with the right password.", kind{valid: aDuration, read: lockTime}},
		{"dbms.security.auth_minimum_password_length", "8", "Characters that a new password has at least.", atLeast(1, func(c *node.Config) *int { return &c.Logins.PasswordMin })},
		{"dbms.security.cluster_status_auth_enabled", "true", "Whether /db/{name}/cluster/… over HTTP asks for a login.", negated(func(c *node.Config) *bool { return &c.OpenStatus })},
		{"server.metrics.prometheus.enabled", "false", "Whether /metrics is served without a login, on a port of its own.", boolean(func(c *node.Config) *bool { return &c.OpenMetrics })},
		{"server.metrics.prometheus.endpoint", "localhost:2004", "Address of that metrics port.", text(func(c *node.Config) *string { return &c.MetricsListen })},
		{"db.temporal.timezone", "Z", "Time zone of temporal values that name none; the same on every server.", kind{valid: "An offset or a zone name.", read: timeZone}},
		{"db.import.csv.legacy_quote_escaping", "true", "Whether LOAD CSV reads a quote after a backslash as part of the field.", negated(func(c *node.Config) *bool { return &c.Files.StandardQuotes })},
		{"db.transaction.timeout", "0s", "Longest a transaction may run; 0 means no limit.", duration(func(c *node.Config) *time.Duration { return &c.TransactionTimeout }).whileRunning()},
		{"db.transaction.bookmark_ready_timeout", "30s", "Longest a transaction waits for its bookmarks.", duration(func(c *node.Config) *time.Duration { return &c.BookmarkTimeout }).whileRunning()},
		{"db.lock.acquisition.timeout", "0s", "Longest a writer waits for another; 0 means as long as it may run.", duration(func(c *node.Config) *time.Duration { return &c.LockTimeout }).whileRunning()},
		{"server.tracing.slow_threshold", "500ms", "Transactions that take this long keep a trace even if they were not sampled.", duration(func(c *node.Config) *time.Duration { return &c.SlowTraceThreshold })},
		{"db.logs.query.enabled", "OFF", "INFO logs the statements of clients when they end, VERBOSE also when they begin, OFF none.", kind{valid: "One of [OFF, INFO, VERBOSE].", read: queryLog}.whileRunning()},
		{"db.logs.query.threshold", "0s", "Shortest duration of a logged statement.", duration(func(c *node.Config) *time.Duration { return &c.QueryLog.Threshold }).whileRunning()},
		{"db.logs.query.parameter_logging_enabled", "true", "Whether logged statements include their parameters.", boolean(func(c *node.Config) *bool { return &c.QueryLog.Parameters }).whileRunning()},
		{"db.memory.transaction.max", "0", "Most memory one transaction may use; 0 means no limit.", size(func(c *node.Config) *int64 { return &c.Memory.Transaction }).whileRunning()},
		{"db.memory.transaction.total.max", "0", "Most memory the transactions of one database may use together; 0 means no limit.", size(func(c *node.Config) *int64 { return &c.Memory.Database })},
		{"db.transaction.concurrent.maximum", "0", "Most open transactions of one database on this server; 0 means no limit.", atLeast(0, func(c *node.Config) *int { return &c.TransactionsMax }).whileRunning()},
		{"server.bolt.max_message_size", "256m", "Largest Bolt message that a client may send, from 1m to 1g.", kind{valid: aSize, read: boltMessageSize}},
		{"dbms.memory.transaction.total.max", "0", "Most memory all transactions may use together; 0 means a share of the machine.", size(func(c *node.Config) *int64 { return &c.Memory.Total })},
		{"server.memory.heap.max_size", "0", "Memory besides the page cache. Transactions may use 70 % of it together when dbms.memory.transaction.total.max is not set; 0 means a share of the machine.", size(func(c *node.Config) *int64 { return &c.Memory.Heap })},
		{"server.cypher.parallel.worker_limit", "-1", "Workers of all parallel reads together; 0 means one per core, a negative value that many fewer, and 1 no parallelism. If it is not set, reads on secondaries use all cores.", kind{valid: aNumber, read: workers}},
		{"gds.memory.max", "0", "Most memory for projected graphs and analytics jobs; 0 means 40% of what the process may use.", size(func(c *node.Config) *int64 { return &c.Analytics.Memory })},
		{"gds.threads.max", "0", "Most threads of all analytics jobs; 0 means all processors, less one if there are more than two.", atLeast(0, func(c *node.Config) *int { return &c.Analytics.Threads })},
		{"gds.write.batch_size", "1000", "Nodes or relationships in one transaction of an analytics write-back.", atLeast(1, func(c *node.Config) *int { return &c.Analytics.WriteBatch })},
		{"gds.write.max_pause", "500ms", "Longest pause between the batches of a write-back while others commit too; 0 means the default.",
			duration(func(c *node.Config) *time.Duration { return &c.Analytics.WritePause })},
		{"gds.secondaries_only", "false", "Refuse analytics on databases without secondaries, instead of running it on a primary.", boolean(func(c *node.Config) *bool { return &c.Analytics.SecondariesOnly })},
		{"graticule.temporary_files.max", "10g", "Most space that temporary files of queries may take.", size(func(c *node.Config) *int64 { return &c.Memory.Spill })},
		{"server.memory.pagecache.size", "0", "Memory for the graphs and indexes of all databases, at most half of what is available; 0 means a quarter.", size(func(c *node.Config) *int64 { return &c.Memory.PageCache })},
		{"server.cluster.compression.enabled", "true", "Whether graph data on streams that this server opens to other regions is compressed.", negated(func(c *node.Config) *bool { return &c.NoCompression })},
		{"server.cluster.bulk_connections", "32", "Most connections to one server that store copies, catch-up and large commits are spread over on a lossy link; at most 256.", atLeast(1, func(c *node.Config) *int { return &c.BulkConnections })},
		{"db.cluster.raft.log.retained_size", "256m", "Raft log written between two snapshots of a database, and the most that is kept behind one.", size(func(c *node.Config) *int64 { return &c.RaftLogBytes })},
		{"db.cdc.retention.time", "48h", "How long each replica keeps captured changes, unless the database has the option `cdcRetentionTime`.", duration(func(c *node.Config) *time.Duration { return &c.ChangeRetentionTime }).whileRunning()},
		{"db.cdc.retention.size", "2g", "Captured changes expire earlier once this much has followed them, counted before compression. A database's option `cdcRetentionSize` replaces it.", size(func(c *node.Config) *int64 { return &c.ChangeRetentionBytes }).whileRunning()},
		{"server.disk.free.min", "128m", "Writes other than deletions and administration commands are refused while less than this is free on the volume of the data folder.", size(func(c *node.Config) *int64 { return &c.Disk.Low })},
		{"server.disk.reserve", "32m", "Space kept in a file of the data folder, released for writes in flight when the volume is full. As much again is kept for the next start.", size(func(c *node.Config) *int64 { return &c.Disk.Reserve })},
		{"server.scrub.enabled", "true", "Whether the files of all replicas are read and verified in the background.", negated(func(c *node.Config) *bool { return &c.NoScrub })},
		{"server.scrub.rate", "8m", "Most bytes a second that the scrub reads; 0 means the default.", size(func(c *node.Config) *int64 { return &c.ScrubRate })},
		{"server.scrub.interval", "5m", "Least time from the start of one pass of the scrub to the next.", durationFrom(time.Second, func(c *node.Config) *time.Duration { return &c.ScrubInterval })},
		{"server.bolt.tls_level", "OPTIONAL", "With a certificate for Bolt: OPTIONAL takes plain connections too, REQUIRED none, DISABLED only those.", kind{valid: "One of [REQUIRED, OPTIONAL, DISABLED].", read: level}},
		{"server.bolt.tls.certificate", "", "PEM certificate for Bolt, instead of that of its SSL policy.", text(func(c *node.Config) *string { return &c.BoltTLS.Certificate })},
		{"server.bolt.tls.private_key", "", "PEM key for Bolt.", text(func(c *node.Config) *string { return &c.BoltTLS.Key })},
		{"server.https.enabled", "false", "Whether HTTPS is served, with the certificate of its SSL policy.", kind{valid: aBoolean}},
		{"dbms.ssl.policy.bolt.enabled", "false", "Whether Bolt has the certificate of this policy.", kind{valid: aBoolean}},
		{"dbms.ssl.policy.bolt.base_directory", "certificates/bolt", "Folder of the policy's files.", kind{valid: aPath}},
		{"dbms.ssl.policy.bolt.public_certificate", "public.crt", "PEM certificate.", kind{valid: aPath}},
		{"dbms.ssl.policy.bolt.private_key", "private.key", "PEM key, not encrypted.", kind{valid: aPath}},
		{"dbms.ssl.policy.https.enabled", "false", "An explicit false is an error together with server.https.enabled.", kind{valid: aBoolean}},
		{"dbms.ssl.policy.https.base_directory", "certificates/https", "Folder of the policy's files.", kind{valid: aPath}},
		{"dbms.ssl.policy.https.public_certificate", "public.crt", "PEM certificate.", kind{valid: aPath}},
		{"dbms.ssl.policy.https.private_key", "private.key", "PEM key, not encrypted.", kind{valid: aPath}},
		{"server.cluster.tls.certificate", "", "PEM certificate for the cluster port, instead of one derived from the secret.", text(func(c *node.Config) *string { return &c.Identity.Certificate })},
		{"server.cluster.tls.private_key", "", "PEM key for the cluster port.", text(func(c *node.Config) *string { return &c.Identity.Key })},
		{"server.cluster.tls.ca", "", "PEM authority that signs every server's cluster certificate.", text(func(c *node.Config) *string { return &c.Identity.CA })},
		{"server.cluster.emulated_round_trips", "", "Round trips added on purpose: host:port=40ms, comma-separated.", kind{valid: "A comma-separated list of `host:port=duration`.", read: emulate}},
	}, routingSettings()...)
}

// leaderTag is the setting that says which servers should lead.
const leaderTag = "db.cluster.raft.leader_transfer.priority_tag"

// tagFor reads the tag of the servers that should lead a database, "" for all that have
// no setting of their own.
func tagFor(database string) kind {
	return kind{valid: aText, read: func(c *node.Config, v string) error {
		tags := map[string]string{} // the server looks at the old ones
		maps.Copy(tags, c.LeaderTags)
		tags[database] = v
		c.LeaderTags = tags
		return nil
	}}
}

func balancing(c *node.Config, v string) error {
	switch strings.ToUpper(v) {
	case "EQUAL_BALANCING":
		c.LeadersStay = false
	case "NO_BALANCING":
		c.LeadersStay = true
	default:
		return fmt.Errorf("%q is neither EQUAL_BALANCING nor NO_BALANCING", v)
	}
	return nil
}

// privateNetworks are the networks that are not the public internet (RFC 6890):
// whoever may run a query should not reach through the server what stands there.
const privateNetworks = "0.0.0.0/8,10.0.0.0/8,100.64.0.0/10,127.0.0.0/8,169.254.0.0/16,172.16.0.0/12,192.0.0.0/24,192.168.0.0/16,198.18.0.0/15,224.0.0.0/3," +
	"::/127,64:ff9b::/96,64:ff9b:1::/48,fc00::/7,fe80::/10,ff00::/8"

func blockNetworks(c *node.Config, v string) error {
	var out []netip.Prefix
	for _, s := range strings.Split(v, ",") {
		if s = strings.TrimSpace(s); s == "" {
			continue
		}
		p, err := netip.ParsePrefix(s)
		if err != nil {
			return fmt.Errorf("%q is not a network such as 10.0.0.0/8", s)
		}
		out = append(out, p.Masked())
	}
	c.BlockedNets = out
	return nil
}

func text(field func(*node.Config) *string) kind {
	return kind{valid: aText, read: func(c *node.Config, v string) error { *field(c) = v; return nil }}
}

func upper(field func(*node.Config) *string) kind {
	return kind{valid: aText, read: func(c *node.Config, v string) error { *field(c) = strings.ToUpper(v); return nil }}
}

func list(field func(*node.Config) *[]string) kind {
	return kind{valid: "A comma-separated list.", read: func(c *node.Config, v string) error {
		var out []string
		for _, s := range strings.Split(v, ",") {
			if s = strings.TrimSpace(s); s != "" {
				out = append(out, s)
			}
		}
		*field(c) = out
		return nil
	}}
}

func integer(field func(*node.Config) *int) kind {
	return kind{valid: aNumber, read: func(c *node.Config, v string) error {
		n, err := strconv.Atoi(v)
		if err != nil {
			return fmt.Errorf("%q is not a whole number", v)
		}
		*field(c) = n
		return nil
	}}
}

// atLeast reads a number that must not be below least. In a Config 0 stands for the
// default, so that a 0 that was given becomes -1.
func atLeast(least int, field func(*node.Config) *int) kind {
	return kind{valid: fmt.Sprintf("An integer that is minimum `%d`.", least), read: func(c *node.Config, v string) error {
		err := integer(field).read(c, v)
		if err == nil && *field(c) < least {
			err = fmt.Errorf("%q is below %d", v, least)
		}
		if *field(c) == 0 {
			*field(c) = -1
		}
		return err
	}}
}

func boltMessageSize(c *node.Config, v string) (err error) {
	if c.BoltMessageMax, err = parseSize(v); err == nil && (c.BoltMessageMax < 1<<20 || c.BoltMessageMax > 1<<30) {
		err = fmt.Errorf("%q is not between 1m and 1g", v)
	}
	return err
}

// lockTime reads how long a user is locked out; 0 becomes -1, as in atLeast.
func lockTime(c *node.Config, v string) error {
	err := duration(func(c *node.Config) *time.Duration { return &c.Logins.LockTime }).read(c, v)
	if c.Logins.LockTime == 0 {
		c.Logins.LockTime = -1
	}
	return err
}

// workers counts from the processors there are when the number is not above 0.
func workers(c *node.Config, v string) error {
	err := integer(func(c *node.Config) *int { return &c.ParallelWorkers }).read(c, v)
	if err == nil && c.ParallelWorkers <= 0 {
		c.ParallelWorkers = max(runtime.GOMAXPROCS(0)+c.ParallelWorkers, 1)
	}
	return err
}

func boolean(field func(*node.Config) *bool) kind {
	return kind{valid: aBoolean, read: func(c *node.Config, v string) error {
		b, err := strconv.ParseBool(strings.ToLower(v))
		if err != nil {
			return fmt.Errorf("%q is neither true nor false", v)
		}
		*field(c) = b
		return nil
	}}
}

func negated(field func(*node.Config) *bool) kind {
	return kind{valid: aBoolean, read: func(c *node.Config, v string) error {
		if err := boolean(field).read(c, v); err != nil {
			return err
		}
		*field(c) = !*field(c)
		return nil
	}}
}

func duration(field func(*node.Config) *time.Duration) kind {
	return kind{valid: aDuration, read: func(c *node.Config, v string) error {
		d, err := parseDuration(v)
		if err != nil {
			return err
		}
		*field(c) = d
		return nil
	}}
}

// parseDuration reads Neo4j's duration settings: a number with ns, μs, ms, s, m, h
// or d, several in a row, or bare seconds.
func parseDuration(v string) (time.Duration, error) {
	if n, err := strconv.ParseInt(v, 10, 64); err == nil && n >= 0 {
		return time.Duration(n) * time.Second, nil
	}
	if days, rest, ok := strings.Cut(v, "d"); ok {
		n, err := strconv.ParseInt(days, 10, 32)
		if err != nil {
			return 0, fmt.Errorf("%q is not a duration such as 30s or 2m", v)
		}
		d := time.Duration(n) * 24 * time.Hour
		if rest == "" {
			return d, nil
		}
		more, err := time.ParseDuration(rest)
		return d + more, err
	}
	d, err := time.ParseDuration(v)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%q is not a duration such as 30s or 2m", v)
	}
	return d, nil
}

func size(field func(*node.Config) *int64) kind {
	return kind{valid: aSize, read: func(c *node.Config, v string) error {
		n, err := parseSize(v)
		if err != nil {
			return err
		}
		*field(c) = n
		return nil
	}}
}

// parseSize reads Neo4j's byte settings: a number with an optional k, m, g or t
// (binary multiples), optionally followed by iB or B.
func parseSize(v string) (int64, error) { return bytesize.Parse(v) }

// level reads which connections the Bolt port takes; policies knows of DISABLED.
func level(c *node.Config, v string) error {
	switch strings.ToUpper(v) {
	case "REQUIRED":
		c.TLSOnly = true
	case "OPTIONAL", "DISABLED":
	default:
		return fmt.Errorf("%q: want DISABLED, OPTIONAL or REQUIRED", v)
	}
	return nil
}

func queryLog(c *node.Config, v string) error {
	switch v = strings.ToUpper(v); v {
	case "OFF", "INFO", "VERBOSE":
		c.QueryLog.Enabled, c.QueryLog.Begins = v != "OFF", v == "VERBOSE"
		return nil
	}
	return fmt.Errorf("%q: want OFF, INFO or VERBOSE", v)
}

func systemMode(c *node.Config, v string) error {
	if c.SystemSecondary = strings.EqualFold(v, "SECONDARY"); !c.SystemSecondary && !strings.EqualFold(v, "PRIMARY") {
		return fmt.Errorf("%q: want PRIMARY or SECONDARY", v)
	}
	return nil
}

func timeZone(c *node.Config, v string) (err error) {
	if c.TimeZone, _, err = temporal.Zone(v); err != nil {
		return fmt.Errorf("%q is not a time zone such as +01:00 or Europe/Paris", v)
	}
	return nil
}

func resolver(_ *node.Config, v string) error {
	if !strings.EqualFold(v, "LIST") && !strings.EqualFold(v, "DNS") {
		return fmt.Errorf("%q is not served; use LIST or DNS, and name the servers in dbms.cluster.endpoints (on Kubernetes: DNS, with the name of a headless service)", v)
	}
	return nil
}

func emulate(c *node.Config, v string) error {
	c.Emulate = nil
	for _, part := range strings.Split(v, ",") {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		addr, rtt, ok := strings.Cut(part, "=")
		d, err := time.ParseDuration(rtt)
		if !ok || err != nil || d < 0 {
			return fmt.Errorf("%q: want host:port=duration", part)
		}
		c.Emulate = append(c.Emulate, node.PeerDelay{Addr: addr, RTT: d})
	}
	return nil
}

func gracePeriod(c *node.Config, v string) error {
	if strings.EqualFold(v, "off") {
		v = "0s"
	}
	err := duration(func(c *node.Config) *time.Duration { return &c.SelfHealingGracePeriod }).read(c, v)
	if err == nil && c.SelfHealingGracePeriod == 0 {
		c.SelfHealingGracePeriod = -1
	}
	return err
}
