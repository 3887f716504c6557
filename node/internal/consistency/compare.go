package consistency

import "sync"

// Status is the verdict on one replica.
type Status string

// The verdicts.
const (
	Consistent  Status = "consistent"  // more than half of the replicas that answered have its checksum
	Diverged    Status = "diverged"    // they do not; in a tie nobody can tell which side is right
	Unavailable Status = "unavailable" // it gave no checksum
)

// Replica is the result for one server.
type Replica struct {
	Server   string
	Checksum string
	Status   Status
	Err      error
}

// Compare asks all servers at once and returns their results in the same order.
func Compare(servers []string, checksum func(server string) (string, error)) []Replica {
	replicas := make([]Replica, len(servers))
	var wg sync.WaitGroup
	for i, server := range servers {
		wg.Go(func() {
			sum, err := checksum(server)
			replicas[i] = Replica{Server: server, Checksum: sum, Err: err}
		})
	}
	wg.Wait()
	votes, answered := map[string]int{}, 0
	for _, r := range replicas {
		if r.Err == nil {
			votes[r.Checksum]++
			answered++
		}
	}
	for i, r := range replicas {
		switch {
		case r.Err != nil:
			replicas[i].Status = Unavailable
		case 2*votes[r.Checksum] > answered:
			replicas[i].Status = Consistent
		default:
			replicas[i].Status = Diverged
		}
	}
	return replicas
}
