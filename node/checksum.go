package node

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"time"

	"graticule/catalog"
	"graticule/commit"
)

// checksumRequest is the payload of the operation "checksum".
type checksumRequest struct {
	Index   uint64        `json:"index"`
	Timeout time.Duration `json:"timeout"`
}

// markChecksum has the leader of a database append a checksum mark, and returns its index.
func (n *Node) markChecksum(ctx context.Context, def *catalog.Database) (index uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, leaderPatience)
	defer cancel()
	for {
		if g := n.member(def.ID); g != nil && g.IsLeader() {
			return commit.MarkChecksum(ctx, g)
		}
		var candidates []string
		if def.ID == systemGroup {
			candidates = n.systemLeaders()
		} else if leader := n.reachedLeader(ctx, def); leader != "" {
			candidates = []string{leader}
		}
		for _, server := range candidates {
			if n.call(ctx, server, request{Op: "mark-checksum", Database: def.ID}, &index) == nil {
				return index, nil
			}
		}
		if !sleep(ctx, pause()) {
			return 0, errNoLeader
		}
	}
}

func (n *Node) opMarkChecksum(ctx context.Context, req request) (any, error) {
	if g := n.member(req.Database); g != nil {
		return commit.MarkChecksum(ctx, g)
	}
	return nil, commit.ErrNotLeader
}

// checksumOf asks a server for the checksum of its replica at a mark.
func (n *Node) checksumOf(ctx context.Context, server, database string, want checksumRequest) (sum string, err error) {
	if server == n.id {
		return n.localChecksum(ctx, database, want)
	}
	payload, err := json.Marshal(want)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, want.Timeout+time.Second) // so that the server's own reason arrives
	defer cancel()
	err = n.callLong(ctx, server, request{Op: "checksum", Database: database, Payload: payload}, &sum)
	return sum, err
}

func (n *Node) opChecksum(ctx context.Context, req request) (any, error) {
	var want checksumRequest
	if err := json.Unmarshal(req.Payload, &want); err != nil {
		return nil, err
	}
	return n.localChecksum(ctx, req.Database, want)
}

var errChecksumTimeout = errors.New("the replica did not reach the log index and hash its state within the timeout")

func (n *Node) localChecksum(ctx context.Context, database string, want checksumRequest) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, want.Timeout, errChecksumTimeout)
	defer cancel()
	checksumAt := n.catalog.ChecksumAt
	if database != systemGroup {
		d := n.open(database)
		if d == nil {
			return "", errClosed
		}
		defer context.AfterFunc(d.life, cancel)()
		checksumAt = d.store.ChecksumAt
	}
	sum, err := checksumAt(ctx, want.Index)
	return hex.EncodeToString(sum[:]), err
}
