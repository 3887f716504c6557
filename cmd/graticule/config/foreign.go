package config

import (
	"log/slog"
	"slices"
	"strings"
)

// A foreignGroup is a group of Neo4j's settings that have no effect here. Its level is Debug when they are irrelevant,
// Warn when they are unsupported, and Error when they are unsupported and concern discovery, authentication, TLS,
// read-only mode or listeners: ignoring those would expose or split a deployment.
type foreignGroup struct {
	level  slog.Level
	advice string
	// names are separated by white space. "*" stands for any text, and the longest match of all groups counts.
	// "=a|b" follows a name whose values a and b ask for nothing unsupported.
	names string
}

var foreignGroups = []foreignGroup{
	{slog.LevelError, "Use dbms.security.authentication_providers and dbms.security.authorization_providers.", `
		dbms.security.auth_provider=native dbms.security.auth_providers=native`},
	{slog.LevelError, "Only simple binds exist: protect them with ldaps:// or StartTLS, and remove the setting.", `
		dbms.security.ldap.authentication.mechanism=simple`},
	{slog.LevelError, "Check its spelling against the security settings in docs/settings.md, or remove it.", `
		dbms.security.* dbms.ssl.*`},
	{slog.LevelError, "Hide properties with DENY READ and remove the setting.", `
		dbms.security.property_level.*=false`},
	{slog.LevelError, "Open single endpoints with dbms.security.cluster_status_auth_enabled or " +
		"server.metrics.prometheus.enabled, and remove the setting.", `
		dbms.security.http_auth_allowlist=/,/browser.* dbms.security.http_auth_whitelist=/,/browser.*`},
	{slog.LevelError, "Decrypt the key with `openssl pkey`, restrict access to its file, and remove the setting.", `
		dbms.ssl.policy.*.private_key_password`},
	{slog.LevelError, "Revocation is not checked: use short-lived certificates, which are reloaded without a " +
		"restart, and remove the setting.", `
		dbms.ssl.policy.*.revoked_dir *.ocsp_stapling_enabled=false`},
	{slog.LevelError, "Certificates are always verified: put their authority into trusted_dir and remove the setting.", `
		dbms.ssl.policy.*.trust_all=false dbms.ssl.policy.*.trust_expired=false`},
	{slog.LevelError, "Servers trust each other by their certificates' authority, not by host name: use an " +
		"authority for this cluster alone and remove the setting.", `
		dbms.ssl.policy.cluster.verify_hostname=false`},
	{slog.LevelError, "Backups use the HTTP port: set server.https.enabled=true and remove the setting.", `
		dbms.ssl.policy.backup.enabled=false`},
	{slog.LevelError, "List the servers, or a DNS name for all of them such as a headless service, in " +
		"dbms.cluster.endpoints, and remove the setting.", `
		dbms.cluster.discovery.* dbms.kubernetes.label_selector causal_clustering.kubernetes.label_selector ha.*`},
	{slog.LevelError, "Replace CORE with initial.dbms.default_primaries_count=3, and READ_REPLICA with " +
		"initial.server.mode_constraint=SECONDARY.", `
		dbms.mode=SINGLE`},
	{slog.LevelError, "HTTP serves all its endpoints or none: set server.http.enabled=false or filter paths in a " +
		"proxy, and remove the setting.", `
		*.http_enabled_modules=` + httpModules + `|` + httpModules + `,QUERY_API_ENDPOINTS`},
	{slog.LevelError, "Bolt listens on one TCP address: set server.bolt.listen_address (0.0.0.0 for all " +
		"interfaces) and remove the setting.", `
		server.bolt.additional_listen_addresses server.bolt.unix_socket_enabled=false`},

	{slog.LevelWarn, "There is no backup port: `graticule backup` uses HTTP and an administrator's login.", `
		server.backup.* dbms.backup.*`},
	{slog.LevelWarn, "Restrict procedures with DENY EXECUTE PROCEDURE.", `
		dbms.security.procedures.allowlist=* dbms.security.procedures.whitelist=*`},
	{slog.LevelWarn, "Java extensions and remote aliases are absent.", `
		*.unmanaged_extension_classes apoc.*=false dbms.security.keystore.* dbms.security.key.name`},
	{slog.LevelWarn, "Use the option txLogEnrichment, db.cdc.retention.time and db.cdc.retention.size.", `
		db.cdc.*`},
	{slog.LevelWarn, "Use CREATE COMPOSITE DATABASE: see docs/composites.md.", `
		fabric.*`},
	{slog.LevelWarn, "The query log has a fixed form: see docs/logs.md.", `
		db.logs.query.*=false|OFF dbms.logs.query.*=false|OFF dbms.logs.http.enabled=false`},
	{slog.LevelWarn, "Metrics are served to Prometheus: see server.metrics.prometheus.enabled.", `
		server.metrics.*=false metrics.*=false server.metrics.enabled=true`},
	{slog.LevelWarn, "Use db.transaction.concurrent.maximum.", `
		dbms.transaction.concurrent.maximum=0`},
	{slog.LevelWarn, "Use ALTER DATABASE … SET DEFAULT LANGUAGE CYPHER 25.", `
		db.query.default_language=CYPHER_5`},
	{slog.LevelWarn, "Choose the analyzer in the OPTIONS of each index.", `
		db.index.fulltext.default_analyzer=standard-no-stop-words`},
	{slog.LevelWarn, "Everything is stored in server.directories.data; relative paths start at the working directory.", `
		*.directories.transaction.logs.root *.directories.cluster_state *.directories.neo4j_home`},
	{slog.LevelWarn, "This limit or behaviour is fixed.", `
		*.import.csv.buffer_size=2097152 *.transaction_idle_timeout
		db.shutdown_transaction_end_timeout dbms.cypher.forbid_exhaustive_shortestpath=false
		dbms.cypher.forbid_shortestpath_common_nodes=true dbms.cypher.hints_error=false
		dbms.cypher.lenient_create_relationship=false dbms.databases.seed_from_uri_providers
		dbms.security.http_static_content_security_policy_header server.http_enabled_transports=HTTP1_1
		server.http.x_forward.*=false dbms.routing.* initial.dbms.database_allocator
		causal_clustering.load_balancing.* causal_clustering.refuse_to_be_leader=false
		causal_clustering.cluster_allow_reads_on_* causal_clustering.leadership_*`},

	{slog.LevelDebug, "There is no JVM, and there are no thread pools to size.", `
		*.jvm.additional *.memory.heap.initial_size server.memory.off_heap.* dbms.memory.off_heap.*
		dbms.memory.tracking.enable *.tx_state.memory_allocation dbms.netty.* *.threads.worker_count
		server.bolt.thread_* dbms.connector.bolt.thread_* *.windows_service_name server.panic.*`},
	{slog.LevelDebug, "It tunes Neo4j's storage engine.", `
		db.checkpoint* dbms.checkpoint* db.tx_log.* dbms.tx_log.* db.format dbms.record_format dbms.allow_upgrade
		db.filewatcher.* db.recovery.* db.store.* *.relationship_grouping_threshold db.memory.pagecache.*
		server.memory.pagecache.directio server.memory.pagecache.flush.* server.memory.pagecache.scan.*
		db.index.fulltext.eventually_consistent*`},
	{slog.LevelDebug, "It tunes Neo4j's query planner.", `
		dbms.cypher.* cypher.* db.index_sampling.* *.query_cache_size server.memory.query_cache.*`},
	{slog.LevelDebug, "Servers talk over one port with mutual TLS 1.3, and replication needs no tuning.", `
		server.cluster.raft.listen_address *.routing.listen_address *.routing.advertised_address
		dbms.routing.driver.* dbms.cluster.raft.* db.cluster.raft.* db.cluster.catchup.* dbms.cluster.catchup.*
		server.cluster.catchup.* dbms.cluster.network.* server.cluster.network.* dbms.cluster.store_copy.*
		dbms.cluster.discovery.version dbms.cluster.discovery.log_level dbms.cluster.discovery.verification_timeout
		causal_clustering.* dbms.ssl.policy.cluster.client_auth dbms.ssl.policy.cluster.tls_versions
		dbms.ssl.policy.cluster.ciphers`},
	{slog.LevelDebug, "The log goes to standard error (--log-format, --log-level), and traces to OpenTelemetry.", `
		server.logs.* dbms.logs.* dbms.db.timezone db.track_query_cpu_time db.transaction.monitor.*
		db.transaction.sampling.* db.transaction.tracing.*
		dbms.security.logs.* server.bolt.network_abort_* server.bolt.traffic_accounting_*
		server.bolt.enable_network_error_accounting`},
	{slog.LevelDebug, "The server is one binary with its procedures built in, and reports no usage.", `
		*.directories.plugins *.directories.lib *.directories.licenses *.directories.run
		*.directories.metrics *.directories.dumps.root *.directories.script.root gds.* dbms.bloom.* browser.*
		dbms.security.procedures.unrestricted dbms.usage_report.enabled client.allow_telemetry
		server.bolt.telemetry.enabled dbms.fleet_manager.*`},
	{slog.LevelDebug, "The server handles this without configuration.", `
		dbms.security.tls_reload_enabled
		server.bolt.connection_keep_alive* apoc.import.file.use_neo4j_config apoc.trigger.refresh`},
	{slog.LevelDebug, "It applies to a connection or a component that does not exist here.", `
		dbms.kubernetes.* dbms.ssl.policy.backup.* dbms.ssl.policy.fabric.* dbms.ssl.policy.*.verify_hostname
		server.bolt.unix_socket_* internal.* unsupported.*`},
}

// httpModules is Neo4j's default before it had the Query API.
const httpModules = "TRANSACTIONAL_ENDPOINTS,UNMANAGED_EXTENSIONS,BROWSER,ENTERPRISE_MANAGEMENT_ENDPOINTS"

// foreignGroupOf finds the group of a name, nil if it has none, and tells whether the value is a harmless one.
func foreignGroupOf(a assignment) (group *foreignGroup, harmless bool) {
	longest, value := 0, strings.ToLower(strings.TrimSpace(a.value))
	for i, g := range foreignGroups {
		for entry := range strings.FieldsSeq(g.names) {
			if pattern, values, _ := strings.Cut(entry, "="); len(pattern) > longest && a.matches(pattern) {
				longest, group = len(pattern), &foreignGroups[i]
				harmless = value == "" || slices.Contains(strings.Split(strings.ToLower(values), "|"), value)
			}
		}
	}
	return group, harmless
}
