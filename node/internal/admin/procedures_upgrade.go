package admin

import (
	"context"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/auth"
	"graticule/node/internal/consistency"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/node/internal/system"
	"graticule/region"
	"graticule/replication"
	"graticule/status"
)

const (
	checkTimeoutDefault = 5 * time.Minute
	checkTimeoutMax     = 24 * time.Hour
)

func (n *Service) formatLevelProcedure() *exec.Procedure {
	const signature = "dbms.cluster.formatLevel() :: " +
		"(serverId :: STRING, serverName :: STRING, supportedLevel :: INTEGER, clusterLevel :: INTEGER)"
	const description = "Lists the format level of the cluster and the level each reachable server supports."
	return exec.Declare("DBMS", signature, description, func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
		state, _ := n.Catalog.State()
		var rows [][]graph.Value
		for _, s := range state.Roster() {
			supported := graph.Null
			if m, _ := n.Members.Topology().Member(s.ID); m.State == region.Alive {
				supported = graph.Int(int64(system.MemberLevel(m)))
			}
			rows = append(rows, []graph.Value{graph.String(s.ID), graph.String(s.Name), supported, graph.Int(int64(state.Level()))})
		}
		return rows, nil
	}).ForAdmins()
}

func (n *Service) consistencyProcedure() *exec.Procedure {
	const signature = "dbms.cluster.checkConsistency(database :: STRING, timeoutMilliseconds = null :: INTEGER) :: " +
		"(database :: STRING, serverId :: STRING, serverName :: STRING, logIndex :: INTEGER, hash :: STRING, " +
		"status :: STRING, error :: STRING)"
	const description = "Compares the hashes of all replicas of a database at one log index, while writes go on."
	return exec.Declare("DBMS", signature, description, func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
		timeout := checkTimeoutDefault
		if !a[1].IsNull() {
			if a[1].Kind() != graph.KindInt || a[1].AsInt() < 1 || a[1].AsInt() > checkTimeoutMax.Milliseconds() {
				return nil, status.New(status.ArgumentError, "22N04",
					"The timeout must be between 1 and %d milliseconds.", checkTimeoutMax.Milliseconds())
			}
			timeout = time.Duration(a[1].AsInt()) * time.Millisecond
		}
		def, err := n.Auth.DatabaseOf(textOf(a[0]), &auth.Grants{})
		if err != nil {
			return nil, err
		}
		rows, err := n.checkConsistency(c.Context, def, timeout)
		if err != nil {
			return nil, failure.Of(err)
		}
		return rows, nil
	}).ForAdmins()
}

func (n *Service) checkConsistency(ctx context.Context, def *catalog.Database, timeout time.Duration) ([][]graph.Value, error) {
	state, _ := n.Catalog.State()
	if err := state.Require(replication.Level2, "the consistency check"); err != nil {
		return nil, err
	}
	var servers []string
	for _, s := range state.Roster() {
		if def.ID == local.SystemGroup || slices.Contains(def.Holders(), s.ID) {
			servers = append(servers, s.ID)
		}
	}
	index, err := n.Replicas.MarkChecksum(ctx, def)
	if err != nil {
		return nil, err
	}
	replicas := consistency.Compare(servers, func(server string) (string, error) {
		return n.Replicas.ChecksumOf(ctx, server, def.ID, replica.ChecksumRequest{Index: index, Timeout: timeout})
	})
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	counts := map[consistency.Status]float64{consistency.Consistent: 0, consistency.Diverged: 0, consistency.Unavailable: 0}
	var rows [][]graph.Value
	for _, r := range replicas {
		counts[r.Status]++
		hash, problem := graph.String(r.Checksum), graph.Null
		switch r.Status {
		case consistency.Unavailable:
			hash, problem = graph.Null, graph.String(r.Err.Error())
		case consistency.Diverged:
			n.Log.Error("replica diverged", "database", def.Name, "server", r.Server, "index", index)
		}
		rows = append(rows, []graph.Value{
			graph.String(def.Name), graph.String(r.Server), graph.String(state.Servers[r.Server].Name),
			graph.Int(int64(index)), hash, graph.String(string(r.Status)), problem,
		})
	}
	for verdict, count := range counts {
		n.Metrics.Checked.WithLabelValues(def.Name, string(verdict)).Set(count)
	}
	n.Metrics.CheckedAt.WithLabelValues(def.Name).SetToCurrentTime()
	return rows, nil
}
