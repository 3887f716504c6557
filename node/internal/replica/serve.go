package replica

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/headroom"
	"graticule/node/internal/local"
	"graticule/node/internal/observe"
	"graticule/node/internal/peer"
	"graticule/node/internal/peererr"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/transport"
)

func (n *Set) ServeRaft(_ context.Context, header []byte, c transport.Conn) {
	if string(header) == peer.HeartbeatsGroup {
		n.Heartbeats.ServeConn(c)
		return
	}
	if g := n.Group(string(header)); g != nil {
		g.ServeConn(c)
		return
	}
	c.Reset()
	c.Close()
}

// Group gives this server's member of a raft group, or nil.
func (n *Set) Group(group string) *consensus.Group {
	if group == local.SystemGroup {
		return n.System.Group()
	}
	if d := n.Get(group); d != nil {
		return d.Group
	}
	return nil
}

func (n *Set) ServeFeed(ctx context.Context, header []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var source stream.Source
	if g := n.Group(string(header)); g != nil {
		source = g
		go endSilentFeed(ctx, g, c.Reset)
	} else if d := n.Get(string(header)); d != nil && d.Feed != nil {
		source = d.Feed.Relay()
		go d.endStaleRelay(ctx, c.Reset)
	} else {
		c.Reset()
		return
	}
	progress := &stream.Progress{}
	defer n.Feeds.add(feed{Database: string(header), Subscriber: c.Peer(), Progress: progress})()
	if err := stream.Serve(ctx, c, source, n.Path(local.Checkpoints), progress, n.shipped(string(header), c.Peer())); err != nil {
		if d := n.Get(string(header)); d != nil {
			d.Store.Suspect(err)
		}
		n.Log.Debug("a feed ended", "database", string(header), "subscriber", c.Peer(), "error", err)
	}
}

// ServeCommit is the leader's door for changesets of other servers.
func (n *Set) ServeCommit(ctx context.Context, header []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	ctx, database, err := DecodeCommitHeader(ctx, header)
	if err != nil {
		return
	}
	term := n.leadingTerm(database)
	b, err := headroom.ReadAll(io.LimitReader(c, peer.CommitMax+1))
	if errors.Is(err, headroom.ErrNoRoom) {
		_, _ = io.CopyN(io.Discard, c, peer.CommitMax) // the sender reads only when it has written all
		_, _ = c.Write(peererr.EncodeRefusal(err, n.FormatLevel()))
		return
	}
	if err != nil || len(b) > peer.CommitMax { // a commit that is cut must not look like a whole one
		c.Reset()
		return
	}
	if d := n.Get(database); d != nil && term != 0 {
		if m, ok := n.Members.Topology().Member(c.Peer()); ok {
			d.Writers.Count(m.Region)
		}
	}
	_, _ = c.Write(n.CommitFor(ctx, database, term, b))
}

// leadingTerm gives the term in which this server leads a database, 0 when it does not.
func (n *Set) leadingTerm(database string) uint64 {
	if d := n.Get(database); d != nil && d.Group != nil {
		if term, ready := d.Group.LeaderReady(); ready {
			return term
		}
	}
	return 0
}

// CommitFor carries out a commit of another server that began to arrive in a term.
// In a later one its sender may have been told that it never came to be: a leader
// that was frozen, deposed and elected again finds such commits in its buffers.
func (n *Set) CommitFor(ctx context.Context, database string, term uint64, b []byte) []byte {
	fail := func(err error) []byte { return peererr.EncodeRefusal(err, n.FormatLevel()) }
	d := n.Get(database)
	if d == nil || d.Door == nil || d.Withheld() || term == 0 || !n.rejoin.Allows(ctx, database) || term != n.leadingTerm(database) {
		return fail(commit.ErrNotLeader)
	}
	req, err := graphstore.DecodeCommit(b)
	if err != nil {
		return fail(err)
	}
	applied, err := d.commitUnlessSealed(ctx, req)
	if err != nil {
		return fail(err)
	}
	out, err := json.Marshal(applied)
	if err != nil {
		return fail(err)
	}
	return append([]byte{0}, out...)
}

// commitAt sends a commit to the leader. That takes as long as its size demands: the caller ends ctx when the leader
// falls silent.
func (n *Set) commitAt(ctx context.Context, leader, database string, c *graphstore.Commit) (commit.Applied, error) {
	var out commit.Applied
	m, ok := n.Members.Topology().Member(leader)
	if !ok {
		return out, commit.ErrNotLeader
	}
	request := c.Append(headroom.AllocateNow(64 + 8*(len(c.Reads)+len(c.Writes)) + c.PayloadSize())[:0])
	answer, err := n.Peers.Ask(ctx, m.Cluster, leader, transport.Commit, CommitHeader(ctx, database), request)
	if err != nil {
		return out, errors.Join(commit.ErrOutcomeUnknown, err)
	}
	if answer[0] != 0 {
		return out, peererr.DecodeRefusal(answer)
	}
	return out, json.NewDecoder(bytes.NewReader(answer[1:])).Decode(&out)
}

// A commit's header on the wire is the database's id and, when the commit is
// traced, 0, the trace id (16 bytes) and the span id (8 bytes).
func CommitHeader(ctx context.Context, database string) []byte {
	header := []byte(database)
	if ids := observe.SpanIDs(ctx); ids != nil {
		header = append(append(header, 0), ids...)
	}
	return header
}

var errBadHeader = errors.New("the header of a commit cannot be read")

func DecodeCommitHeader(ctx context.Context, header []byte) (_ context.Context, database string, err error) {
	id, rest, traced := bytes.Cut(header, []byte{0})
	if !traced {
		return ctx, string(id), nil
	}
	if len(rest) != 24 {
		return ctx, "", errBadHeader
	}
	return observe.WithSpan(ctx, rest), string(id), nil
}
