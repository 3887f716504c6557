package config

import (
	"errors"
	"maps"
	"strings"
	"time"

	"graticule/node"
	"graticule/routing"
)

const routingPolicies = "dbms.routing.load_balancing.config.server_policies"

const remoteFailoverTimeout = 2 * time.Second

func routingSettings() []setting {
	return []setting{
		{"dbms.routing.enabled", "true", "Whether this server passes transactions that it cannot run to one that can.",
			negated(func(c *node.Config) *bool { return &c.Routing.NoServerSide }).whileRunning()},
		{"dbms.routing.default_router", "CLIENT",
			"SERVER puts only the address that a driver dialled into its routing table, as a load balancer needs.",
			kind{valid: "One of [CLIENT, SERVER].", read: defaultRouter}.whileRunning()},
		{"dbms.routing.client_side.enforce_for_domains", "",
			"Comma-separated host names, with * as a wildcard; drivers that dial one always get a full routing table.",
			list(func(c *node.Config) *[]string { return &c.Routing.ClientSideDomains }).whileRunning()},
		{"dbms.routing.reads_on_primaries_enabled", "true", "Whether primaries serve reads while a secondary can.",
			negated(func(c *node.Config) *bool { return &c.Routing.NoReadsOnPrimaries }).whileRunning()},
		{"dbms.routing.reads_on_writers_enabled", "false", "Whether the leader serves reads while a replica as near can.",
			boolean(func(c *node.Config) *bool { return &c.Routing.ReadsOnWriters }).whileRunning()},
		{"dbms.routing.max_lag", "10s", "How far a replica on this server may lag before clients are routed to others.",
			durationFrom(2*time.Second, func(c *node.Config) *time.Duration { return &c.Routing.MaxLag }).whileRunning()},
		{"dbms.routing.failover_timeout", "6s",
			"How long a neo4j:// driver waits for a silent server, in whole seconds.",
			durationFrom(time.Second, func(c *node.Config) *time.Duration { return &c.Routing.FailoverTimeout }).whileRunning()},
		{"dbms.routing.remote_failover_timeout", remoteFailoverTimeout.String(),
			"Replaces dbms.routing.failover_timeout for Go, Java and Python 6 drivers in another region than this server.",
			durationFrom(time.Second, func(c *node.Config) *time.Duration { return &c.Routing.RemoteFailoverTimeout }).whileRunning()},
		{"dbms.routing_ttl", "5m", "How long drivers may keep a routing table.",
			durationFrom(time.Second, func(c *node.Config) *time.Duration { return &c.Routing.TTL }).whileRunning()},
	}
}

func defaultRouter(c *node.Config, v string) error {
	c.Routing.ServerRouter = strings.EqualFold(v, "SERVER")
	if !c.Routing.ServerRouter && !strings.EqualFold(v, "CLIENT") {
		return errors.New("want CLIENT or SERVER")
	}
	return nil
}

// durationFrom is duration with a minimum.
func durationFrom(least time.Duration, field func(*node.Config) *time.Duration) kind {
	return kind{valid: aDuration + " At least " + least.String() + ".", read: func(c *node.Config, v string) error {
		d, err := parseDuration(v)
		if err == nil && d < least {
			err = errors.New("want at least " + least.String())
		}
		*field(c) = d
		return err
	}}
}

func routingPolicy(name string) kind {
	return kind{valid: "Rules such as `tags(a,b)->min(2); tags(c); halt()`.", read: func(c *node.Config, v string) error {
		p, err := routing.ParsePolicy(v)
		if err != nil {
			return err
		}
		policies := map[string]routing.Policy{} // the running server may be reading the old map
		maps.Copy(policies, c.Routing.Policies)
		policies[strings.ToLower(name)] = p
		c.Routing.Policies = policies
		return nil
	}}.whileRunning()
}
