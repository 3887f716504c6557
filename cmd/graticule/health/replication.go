package health

import (
	"context"
	"fmt"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
)

// replica is one entry of GET /dbms/cluster/status.
type replica struct {
	host   string
	Name   string `json:"databaseName"`
	ID     string `json:"databaseUuid"`
	Status struct {
		Server  string   `json:"memberId"`
		Primary bool     `json:"core"`
		Leader  string   `json:"leader"`
		Voters  []string `json:"votingMembers"`
		Applied uint64   `json:"lastAppliedRaftIndex"`
	} `json:"databaseStatus"`
	Primaries []httpclient.Row `json:"primaries"` // with their addresses; servers up to 0.3.0 give none
}

// checkReplication notes how far each database is now and gives all replicas one timeout to get there. Comparing
// positions at a single instant would never succeed under a steady write load.
func (o *options) checkReplication(ctx context.Context, servers []*httpclient.Client) error {
	replicas, err := o.replicas(ctx, servers)
	if err != nil {
		return err
	}
	targets := map[string]uint64{}
	for _, r := range replicas {
		targets[r.ID] = max(targets[r.ID], r.Status.Applied)
	}
	deadline := time.Now().Add(o.timeout)
	for {
		if err = caughtUp(replicas, targets); err == nil || time.Now().After(deadline) || !pause(ctx) {
			return err
		}
		if replicas, err = o.replicas(ctx, servers); err != nil {
			return err
		}
	}
}

// replicas lists those of the given servers, and of the primaries that they lead to. A primary that is among the given
// ones is not asked at its advertised address, which may be out of reach.
func (o *options) replicas(ctx context.Context, given []*httpclient.Client) ([]replica, error) {
	var all []replica
	seen := map[string]bool{} // by server id
	for round, found := given, false; len(round) > 0; found = true {
		first := len(all)
		for _, server := range round {
			hosted, err := o.hosted(ctx, server, found)
			if err != nil {
				return nil, err
			}
			for _, r := range hosted {
				all, seen[r.Status.Server] = append(all, r), true
			}
		}
		round = nil
		for _, r := range all[first:] {
			for _, primary := range r.Primaries {
				if id, address := primary.Text("serverId"), given[0].Address(primary); !seen[id] && address != "" {
					round, seen[id] = append(round, given[0].At(address)), true
				}
			}
		}
	}
	return all, nil
}

// hosted also checks the readiness of a server that was found, since one that drains still lists its replicas.
func (o *options) hosted(ctx context.Context, server *httpclient.Client, found bool) ([]replica, error) {
	if found {
		if err := o.get(ctx, server, "ready", nil); err != nil {
			return nil, err
		}
	}
	var hosted []replica
	err := o.get(ctx, server, "dbms/cluster/status", &hosted)
	for i := range hosted {
		hosted[i].host = server.Host()
	}
	return hosted, err
}

// caughtUp requires every voter to be among the replicas: one that is not may be down, or may have failed to open
// the database, and then the next restart could cost the quorum.
func caughtUp(replicas []replica, targets map[string]uint64) error {
	open := map[[2]string]bool{}
	for _, r := range replicas {
		open[[2]string{r.ID, r.Status.Server}] = true
	}
	for _, r := range replicas {
		if r.Status.Primary && r.Status.Leader == "" {
			return fmt.Errorf("%s: database %s has no leader", r.host, r.Name)
		}
		if r.Status.Applied < targets[r.ID] {
			return fmt.Errorf("%s: database %s is %d entries behind", r.host, r.Name, targets[r.ID]-r.Status.Applied)
		}
		for _, voter := range r.Status.Voters {
			if !open[[2]string{r.ID, voter}] {
				return fmt.Errorf("database %s: the primary on server %s is not open at any of the addresses", r.Name, voter)
			}
		}
	}
	return nil
}
