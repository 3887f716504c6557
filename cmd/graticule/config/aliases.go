package config

import (
	"slices"
	"strings"
)

// A family is a group of settings named prefix.<member>, where the operator chooses the member.
type family struct {
	prefix, member, description string
	kind                        func(member string) kind
}

func families() []family {
	return []family{
		{leaderTag, "database", "Tag of the servers that should lead one database.", tagFor},
		{"db.cluster.raft.leader_transfer.priority_group", "database", "The older name of `priority_tag`.", tagFor},
		{routingPolicies, "name", "Rules that choose the readers of drivers with `?policy=<name>`.", routingPolicy},
	}
}

// aliases gives the names that settings have in other versions of Neo4j, strongest first.
var aliases = map[string][]string{
	endpoints: {
		"dbms.cluster.discovery.v2.endpoints", "dbms.cluster.discovery.endpoints",
		"causal_clustering.initial_discovery_members",
	},
	"dbms.cluster.discovery.resolver_type":                {"dbms.cluster.discovery.type", "causal_clustering.discovery_type"},
	"dbms.cluster.minimum_initial_system_primaries_count": {"causal_clustering.minimum_core_cluster_size_at_formation"},

	discoveryListen:                     {"causal_clustering.discovery_listen_address"},
	discoveryAdvertised:                 {"causal_clustering.discovery_advertised_address"},
	raftAdvertised:                      {"causal_clustering.raft_advertised_address"},
	"server.cluster.listen_address":     {"causal_clustering.transaction_listen_address"},
	"server.cluster.advertised_address": {"causal_clustering.transaction_advertised_address"},
	"server.default_listen_address":     {"dbms.default_listen_address", "dbms.connectors.default_listen_address"},
	"server.default_advertised_address": {"dbms.default_advertised_address", "dbms.connectors.default_advertised_address"},
	"initial.server.tags":               {"server.tags", "server.groups", "causal_clustering.server_groups"},
	"initial.dbms.default_database":     {"dbms.default_database"},
	leaderTag:                           {"db.cluster.raft.leader_transfer.priority_group"},

	"server.databases.default_to_read_only":     {"dbms.read_only"},
	"dbms.security.cluster_status_auth_enabled": {"dbms.security.causal_clustering_status_auth_enabled"},
	"internal.dbms.cypher_ip_blocklist":         {"unsupported.dbms.cypher_ip_blocklist"},
	"dbms.max_databases":                        {"server.max_databases"},
	"db.memory.transaction.max":                 {"dbms.memory.transaction.max_size"},
	"dbms.memory.transaction.total.max":         {"dbms.memory.transaction.global_max_size"},
}

// renamed gives the prefixes of Neo4j 4 by those that replaced them.
var renamed = [][2]string{
	{"server.bolt.", "dbms.connector.bolt."},
	{"server.http.", "dbms.connector.http."},
	{"server.https.", "dbms.connector.https."},
	{"server.databases.", "dbms.databases."},
	{"server.directories.", "dbms.directories."},
	{"server.memory.", "dbms.memory."},
	{"server.metrics.", "metrics."},
	{"db.import.", "dbms.import."},
	{"db.lock.", "dbms.lock."},
	{"db.logs.", "dbms.logs."},
	{"db.transaction.", "dbms.transaction."},
}

func aliasesOf(name string) []string {
	for _, r := range renamed {
		if rest, ok := strings.CutPrefix(name, r[0]); ok {
			return append([]string{r[1] + rest}, aliases[name]...)
		}
	}
	return aliases[name]
}

// aliasRank counts from 1 which alias of a setting a uses; 0 for any other name. As in Neo4j the current name wins
// over an alias, whichever sources they come from.
func aliasRank(name string, a assignment) int {
	return slices.IndexFunc(aliasesOf(name), a.matches) + 1
}
