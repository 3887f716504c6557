package system

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"graticule/catalog"
	"graticule/region"
	"graticule/replication"
)

// OfferedLevel returns the level a server announces. The configured limit (0: none) holds back an upgrade but cannot
// undo one.
func OfferedLevel(limit int, state *catalog.State) replication.FormatLevel {
	if limit == 0 {
		return replication.SupportedLevel()
	}
	return max(state.Level(), min(replication.FormatLevel(limit), replication.SupportedLevel()))
}

func MemberLevel(m region.Member) replication.FormatLevel {
	return max(replication.FormatLevel(m.FormatLevel), replication.Level1)
}

// CommonLevel returns the highest level that all servers support: those in the catalog, the members of its Raft group,
// and those about to join. An unreachable server may come back with any version, so it holds the level where it is.
func CommonLevel(state *catalog.State, raftMembers []string, alive []region.Member) replication.FormatLevel {
	levels := map[string]replication.FormatLevel{}
	for _, id := range slices.AppendSeq(slices.Clone(raftMembers), maps.Keys(state.Servers)) {
		levels[id] = state.Level()
	}
	for _, m := range alive {
		levels[m.ID] = MemberLevel(m)
	}
	common := replication.SupportedLevel()
	for id, level := range levels {
		if !slices.Contains(state.DroppedServers, id) {
			common = min(common, level)
		}
	}
	return common
}

// checkLevel refuses a command above the cluster's level before it is sent: a leader of the first release would
// propose it unread.
func (n *Database) checkLevel(ctx context.Context, c catalog.Command) error {
	if state, _ := n.Catalog.State(); state.Permits(c) == nil {
		return nil
	}
	n.CatchUp(ctx)
	state, _ := n.Catalog.State()
	return state.Permits(c)
}

// checkProposal keeps out of the catalog's log whatever would stop a replica, and servers that could not follow it.
func checkProposal(state *catalog.State, raftMembers []string, topology *region.Topology, payload []byte) error {
	c, err := catalog.DecodeCommand(payload)
	if err != nil {
		return err
	}
	if c.RaiseLevel > max(state.Level(), CommonLevel(state, raftMembers, topology.Alive())) {
		return fmt.Errorf("%w: not every server supports level %d", replication.ErrFormatLevel, c.RaiseLevel)
	}
	if c.Register != nil {
		if m, _ := topology.Member(c.Register.ID); MemberLevel(m) < state.Level() {
			return catalog.ErrServerOutdated
		}
	}
	return state.Permits(c)
}
