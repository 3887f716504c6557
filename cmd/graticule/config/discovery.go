package config

import (
	"cmp"
	"log/slog"
	"net"
	"slices"
	"strings"

	"graticule/node"
)

// Neo4j has up to three ports between servers where Graticule has one. This file picks its address from theirs.

const (
	endpoints           = "dbms.cluster.endpoints"
	discoveryListen     = "server.discovery.listen_address"
	discoveryAdvertised = "server.discovery.advertised_address"
	raftAdvertised      = "server.cluster.raft.advertised_address"

	defaultDiscoveryPort = "5000"
)

func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return strings.Trim(address, "[]")
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address) // "" when there is none
	return port
}

// discoveryPort moves the cluster port to the discovery address when that is what the endpoints name, as they do
// in Neo4j 4 and with discovery v1 of Neo4j 5. Other servers' cluster ports cannot be derived from such a list.
func (in *inspection) discoveryPort() {
	a, cfg := in.from[endpoints], &in.cfg
	if !a.matches("dbms.cluster.discovery.endpoints") && !a.matches("causal_clustering.initial_discovery_members") {
		return
	}
	var ports []string
	for i, seed := range cfg.Seeds {
		ports = append(ports, cmp.Or(portOf(seed), defaultDiscoveryPort))
		cfg.Seeds[i] = net.JoinHostPort(hostOf(seed), ports[i])
	}
	listen, advertised := in.given[discoveryListen], in.given[discoveryAdvertised]
	if slices.Contains(ports, cmp.Or(portOf(cfg.Cluster.Advertised), portOf(cfg.Cluster.Listen), "6000")) ||
		listen == "" && advertised == "" && !slices.Contains(ports, defaultDiscoveryPort) {
		return
	}
	host, port := cmp.Or(hostOf(listen), hostOf(cfg.Cluster.Listen)), cmp.Or(portOf(listen), defaultDiscoveryPort)
	if listen == "" && cfg.Cluster.Listen == "" {
		host = hostOf(cmp.Or(in.given["server.default_listen_address"], "localhost"))
	}
	moved := node.Address{Listen: net.JoinHostPort(host, port)}
	if advertised != "" || cfg.Cluster.Advertised != "" {
		host := cmp.Or(hostOf(advertised), hostOf(cfg.Cluster.Advertised))
		moved.Advertised = net.JoinHostPort(host, cmp.Or(portOf(advertised), port))
		in.given["server.cluster.advertised_address"] = moved.Advertised
	}
	cfg.Cluster, in.given["server.cluster.listen_address"] = moved, moved.Listen
	in.note(slog.LevelInfo, aliased, a, "%s names discovery ports, so all cluster traffic uses UDP port %s", a.name, port)
}

// raftHost advertises the host of the Raft address when nothing else says how other servers reach this one.
func (in *inspection) raftHost() {
	address, host := &in.cfg.Cluster, hostOf(in.given[raftAdvertised])
	everywhere := strings.HasPrefix(address.Listen, ":") || net.ParseIP(hostOf(address.Listen)).IsUnspecified()
	if host != "" && hostOf(address.Advertised) == "" && everywhere {
		address.Advertised = net.JoinHostPort(host, cmp.Or(portOf(address.Advertised), portOf(address.Listen), "6000"))
		in.given["server.cluster.advertised_address"] = address.Advertised
	}
}
