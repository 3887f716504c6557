package catalog

import (
	"crypto/sha256"
	"fmt"
)

// ClusterAs returns the id that the cluster has once it has taken a clone name; the empty name keeps the id. Each copy
// of a data folder derives the same id, so the copies can shun their original before they have a quorum.
func (s *State) ClusterAs(name string) string {
	if name == "" || name == s.CloneName || s.Cluster == "" {
		return s.Cluster
	}
	u := sha256.Sum256([]byte(s.Cluster + "/" + name))
	u[6], u[8] = u[6]&0x0f|0x80, u[8]&0x3f|0x80 // RFC 9562, version 8
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:16])
}
