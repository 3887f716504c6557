package admin

import (
	"context"
	"strings"
	"sync"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/transport"
)

// checkConnectivity dials the servers at the one port that they have for each other.
func (n *Service) checkConnectivity(ctx context.Context, a []graph.Value) [][]graph.Value {
	port, server := a[0], a[1]
	if port.Kind() == graph.KindString && !strings.EqualFold(port.AsString(), "CLUSTER") {
		return nil
	}
	state, _ := n.Catalog.State()
	var servers []*catalog.Server
	for _, srv := range state.Roster() {
		if server.Kind() != graph.KindString || server.AsString() == srv.ID || server.AsString() == srv.Name {
			servers = append(servers, srv)
		}
	}
	rows := make([][]graph.Value, len(servers))
	var wg sync.WaitGroup
	for i, srv := range servers {
		wg.Go(func() {
			found, result := n.checkServer(ctx, srv.ID), "FAILED"
			if found.Reached {
				result = "SUCCESSFUL"
			}
			s := graph.String
			rows[i] = []graph.Value{
				s(srv.ID), s(srv.Name), s(srv.Bolt), s(srv.Mode), s("CLUSTER"), s(srv.Cluster), s(result),
				textOrNull(string(found.Cause)), textOrNull(found.Detail),
			}
		})
	}
	wg.Wait()
	return rows
}

func (n *Service) checkServer(ctx context.Context, id string) observe.LinkCheck {
	found := n.Metrics.Links.Check(ctx, id)
	if !found.Reached || id == n.ID {
		return found
	}
	if err := n.Peers.Call(ctx, id, peer.Request{Op: "status"}, new(map[string]replica.Status)); err != nil {
		detail := "the server is reached but answers no request, as while it starts or stops: " + err.Error()
		return observe.LinkCheck{Problem: transport.Problem{Cause: observe.NotServing, Detail: detail}}
	}
	return found
}
