package system

import (
	"slices"
	"time"

	"graticule/region"
	"graticule/replication"
)

// Two lists of initial voters that share a server exclude each other there. Two that share none would make two
// clusters, and gossip tells of the first one only once it has a catalog. So the first round of a bootstrap also asks
// the witnesses: the other servers that could be on such a list.

// witnesses returns the servers outside voters that must agree to them. Below format level 3 a server would refuse
// whenever its own bootstrap count differs.
func witnesses(alive []region.Member, voters []string) (ids []string) {
	for _, m := range alive {
		if m.Mode != "SECONDARY" && m.FormatLevel >= int(replication.Level3) && !slices.Contains(voters, m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// witness reports whether voters may bootstrap, as far as this server knows. If so, it starts no bootstrap of its own
// until it is released or the pledge expires. The caller holds n.mu.
func (n *Database) witness(accepted *Membership, voters []string) bool {
	var own []string
	switch {
	case accepted != nil:
		own = accepted.Voters
	case time.Now().Before(n.pledged.until):
		own = n.pledged.founders
	default:
		n.pledged = Pledge{voters, time.Now().Add(pledgeMax)}
	}
	return len(own) == 0 || slices.ContainsFunc(own, func(id string) bool { return slices.Contains(voters, id) })
}
