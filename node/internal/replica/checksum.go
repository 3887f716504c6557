package replica

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"time"

	"graticule/catalog"
	"graticule/commit"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/replication/consensus"
)

// ChecksumRequest is the payload of the operation "checksum".
type ChecksumRequest struct {
	Index   uint64        `json:"index"`
	Timeout time.Duration `json:"timeout"`
}

// MarkChecksum has the leader of a database append a checksum mark, and returns its index.
func (n *Set) MarkChecksum(ctx context.Context, def *catalog.Database) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	for {
		if g := n.Group(def.ID); g != nil && g.IsLeader() {
			// A mark changes nothing, so one whose outcome is unknown may be repeated.
			if index, err = commit.MarkChecksumAt(ctx, g, n.Clock.Now()); !leadershipLost(err) {
				return index, err
			}
		}
		var candidates []string
		if def.ID == local.SystemGroup {
			candidates = n.System.LeaderCandidates()
		} else if leader := n.ReachedLeader(ctx, def); leader != "" {
			candidates = []string{leader}
		}
		for _, server := range candidates {
			if n.Peers.Call(ctx, server, peer.Request{Op: "mark-checksum", Database: def.ID}, &index) == nil {
				return index, nil
			}
		}
		if !local.Sleep(ctx, pause()) {
			return 0, failure.ErrNoLeader
		}
	}
}

func leadershipLost(err error) bool {
	return errors.Is(err, commit.ErrNotLeader) || errors.Is(err, consensus.ErrNotLeader) ||
		errors.Is(err, consensus.ErrOutcomeUnknown)
}

func (n *Set) opMarkChecksum(ctx context.Context, req peer.Request) (any, error) {
	if g := n.Group(req.Database); g != nil {
		return commit.MarkChecksumAt(ctx, g, n.Clock.Now())
	}
	return nil, commit.ErrNotLeader
}

// ChecksumOf asks a server for the checksum of its replica at a mark.
func (n *Set) ChecksumOf(ctx context.Context, server, database string, want ChecksumRequest) (sum string, err error) {
	if server == n.ID {
		return n.localChecksum(ctx, database, want)
	}
	payload, err := json.Marshal(want)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, want.Timeout+time.Second) // so that the server's own reason arrives
	defer cancel()
	err = n.Peers.CallLong(ctx, server, peer.Request{Op: "checksum", Database: database, Payload: payload}, &sum)
	return sum, err
}

func (n *Set) opChecksum(ctx context.Context, req peer.Request) (any, error) {
	var want ChecksumRequest
	if err := json.Unmarshal(req.Payload, &want); err != nil {
		return nil, err
	}
	return n.localChecksum(ctx, req.Database, want)
}

var errChecksumTimeout = errors.New("the replica did not reach the log index and hash its state within the timeout")

func (n *Set) localChecksum(ctx context.Context, database string, want ChecksumRequest) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, want.Timeout, errChecksumTimeout)
	defer cancel()
	checksumAt := n.Catalog.ChecksumAt
	if database != local.SystemGroup {
		d := n.Get(database)
		if d == nil {
			return "", errClosed
		}
		defer context.AfterFunc(d.Life, cancel)()
		checksumAt = d.Store.ChecksumAt
	}
	sum, err := checksumAt(ctx, want.Index)
	return hex.EncodeToString(sum[:]), err
}
