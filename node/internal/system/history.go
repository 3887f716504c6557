package system

import (
	"context"
	"encoding/json"
	"errors"

	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication"
	"graticule/replication/consensus"
)

// A feed, like Raft, continues a catalog by index alone. So a non-voter first has the voter confirm that its log has the
// last command that was applied here. Each command has a random token, so its digest stands for the log before it.

const opContinues = "continues-catalog"

// probeBytes bounds the entries that a voter reads for one answer: the last command, and entries without data after it.
const probeBytes = 64 << 10

// catalogEnd is where a non-voter's catalog ends. Entries after Last and up to Applied had no data.
type catalogEnd struct {
	Last    history.History `json:"last"`
	Applied uint64          `json:"applied"`
}

// continuedBy reports whether committed entries, which begin at the index of Last, are of the same log.
func (e catalogEnd) continuedBy(entries []replication.Entry) bool {
	var theirs history.History
	for _, entry := range entries {
		if entry.Index <= e.Applied && len(entry.Data) > 0 {
			theirs = history.At(entry.Index, entry.Term, history.DigestOf(entry.Data))
		}
	}
	return history.Compare(e.Last, theirs).Relation == history.Same
}

// checkHistory fails unless a voter may continue this server's catalog. If the voters have gone on without commands that
// it has, the server ends, and sets the catalog aside at its next start.
func (n *Database) checkHistory(ctx context.Context, voter string) error {
	end := catalogEnd{Applied: n.Catalog.Applied().Index}
	end.Last = n.Catalog.History() // read second, so that it misses no command up to Applied
	end.Applied = max(end.Applied, end.Last.Index)
	if end.Last.Index == 0 {
		return nil
	}
	payload, err := json.Marshal(end)
	if err != nil {
		return err
	}
	var continues bool
	if err := n.Peers.Call(ctx, voter, peer.Request{Op: opContinues, Payload: payload}, &continues); err != nil || continues {
		return err
	}
	return n.Logs.Overrule(local.SystemGroup, end.Last.Index)
}

func (n *Database) opContinues(ctx context.Context, req peer.Request) (any, error) {
	var end catalogEnd
	if err := json.Unmarshal(req.Payload, &end); err != nil {
		return nil, err
	}
	g := n.Group()
	if g == nil {
		return nil, consensus.ErrNotLeader
	}
	if g.Committed() < end.Applied { // only a leader with a quorum knows that it is not merely behind
		if err := g.Linearize(ctx); err != nil {
			return nil, err
		}
	}
	entries, err := g.Entries(end.Last.Index, probeBytes)
	if errors.Is(err, replication.ErrCompacted) { // if the next entry is gone too, a checkpoint replaces all of the catalog
		own := n.Catalog.History()
		return own.Index > end.Applied || history.Compare(end.Last, own).Relation == history.Same, nil
	}
	return end.continuedBy(entries), err
}
