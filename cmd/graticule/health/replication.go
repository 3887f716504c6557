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

func (o *options) replicas(ctx context.Context, servers []*httpclient.Client) ([]replica, error) {
	var all []replica
	for _, server := range servers {
		var hosted []replica
		if err := o.get(ctx, server, "dbms/cluster/status", &hosted); err != nil {
			return nil, err
		}
		for _, r := range hosted {
			r.host = server.Host()
			all = append(all, r)
		}
	}
	return all, nil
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
