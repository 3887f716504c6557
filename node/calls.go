package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/idle"
	"graticule/node/internal/peererr"
	"graticule/replication/consensus"
	"graticule/replication/stream"
	"graticule/transport"
)

var (
	errNoAnswer = errors.New("no server answered")
	// errNotAsked is an errNoAnswer where the question was surely not received.
	errNotAsked = fmt.Errorf("%w: it could not be reached", errNoAnswer)
)

const (
	callTimeout = 5 * time.Second
	callMax     = 16 << 20 // bytes of a question or an answer
	commitMax   = 1 << 30  // bytes of a commit: a whole entry and its footprint
)

// request is one question between servers, as JSON on an Admin stream.
type request struct {
	Op       string   `json:"op"`
	Database string   `json:"database,omitempty"`
	Servers  []string `json:"servers,omitempty"`
	Payload  []byte   `json:"payload,omitempty"`
	Span     []byte   `json:"span,omitempty"` // trace id (16) and span id (8) of what asks, when it is traced
	From     string   `json:"-"`              // the caller, as the transport authenticated it
}

type reply struct {
	Error string          `json:"error,omitempty"`
	Code  string          `json:"code,omitempty"` // of the error; see peererr
	Value json.RawMessage `json:"value,omitempty"`
}

// call asks another server and decodes its answer into out.
func (n *Node) call(ctx context.Context, server string, req request, out any) error {
	ctx, cancel := idle.WithTimeout(ctx, callTimeout)
	defer cancel()
	return n.callLong(ctx, server, req, out)
}

// callLong is call for what may take until ctx ends.
func (n *Node) callLong(ctx context.Context, server string, req request, out any) error {
	m, ok := n.members.Topology().Member(server)
	if !ok {
		return fmt.Errorf("%w: server %s is not known", errNoAnswer, server)
	}
	b, err := json.Marshal(req)
	if err != nil {
		return fmt.Errorf("encode call: %w", err)
	}
	answer, err := n.ask(ctx, m.Cluster, server, transport.Admin, nil, b)
	if err != nil {
		return err
	}
	var r reply
	if err := json.Unmarshal(answer, &r); err != nil {
		return fmt.Errorf("%w: %v", errNoAnswer, err)
	}
	if r.Error != "" {
		return peererr.Decode(r.Code, r.Error)
	}
	return json.Unmarshal(r.Value, out)
}

// ask sends one message on a stream of its own and reads the answer, for which it
// waits until ctx ends.
func (n *Node) ask(ctx context.Context, addr, server string, kind transport.Kind, header, body []byte) ([]byte, error) {
	dial, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	c, err := n.network.Dial(dial, addr, server, kind, header)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", errNotAsked, err)
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	tracked := idle.Track(ctx, c)
	if _, err := tracked.Write(body); err != nil {
		return nil, fmt.Errorf("%w: %v", errNoAnswer, err)
	}
	if err := c.CloseWrite(); err != nil {
		return nil, fmt.Errorf("%w: %v", errNoAnswer, err)
	}
	answer, err := io.ReadAll(io.LimitReader(tracked, callMax+1))
	if err == nil && len(answer) > callMax {
		err = fmt.Errorf("the answer is longer than %d MiB", callMax>>20)
	}
	if err != nil || len(answer) == 0 {
		return nil, fmt.Errorf("%w: %v", errNoAnswer, err)
	}
	return answer, nil
}

func (n *Node) serveCall(ctx context.Context, _ []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	b, err := io.ReadAll(io.LimitReader(c, callMax))
	if err != nil {
		return
	}
	req := request{From: c.Peer()}
	var r reply
	if err := json.Unmarshal(b, &req); err != nil {
		r.Error = "the question cannot be read"
	} else if v, err := n.answer(ctx, req); err != nil {
		r.Code, r.Error = peererr.Encode(err, n.formatLevel())
	} else if r.Value, err = json.Marshal(v); err != nil {
		r.Error = err.Error()
	}
	if out, err := json.Marshal(r); err == nil {
		_, _ = c.Write(out)
	}
}

// groupNetwork dials the members of one raft group.
type groupNetwork struct {
	n     *Node
	group string
}

// Dial opens a raft connection to a server.
func (g groupNetwork) Dial(ctx context.Context, server string) (net.Conn, error) {
	m, ok := g.n.members.Topology().Member(server)
	if !ok {
		return nil, fmt.Errorf("%w: server %s is not known", errNoAnswer, server)
	}
	return g.n.network.Dial(ctx, m.Cluster, server, transport.Raft, []byte(g.group))
}

// DialBulk opens a raft connection that shares nothing with others, for a snapshot.
func (g groupNetwork) DialBulk(ctx context.Context, server string) (net.Conn, error) {
	m, ok := g.n.members.Topology().Member(server)
	if !ok {
		return nil, fmt.Errorf("%w: server %s is not known", errNoAnswer, server)
	}
	return g.n.network.DialDedicated(ctx, m.Cluster, server, transport.Raft, []byte(g.group))
}

// heartbeatsGroup stands in the place of a group's name on connections that carry the
// heartbeats of many.
const heartbeatsGroup = "heartbeats"

func (n *Node) serveRaft(_ context.Context, header []byte, c transport.Conn) {
	if string(header) == heartbeatsGroup {
		n.heartbeats.ServeConn(c)
		return
	}
	if g := n.member(string(header)); g != nil {
		g.ServeConn(c)
		return
	}
	c.Reset()
	c.Close()
}

// member gives this server's member of a raft group, or nil.
func (n *Node) member(group string) *consensus.Group {
	if group == systemGroup {
		return n.system.Load()
	}
	if d := n.open(group); d != nil {
		return d.group
	}
	return nil
}

func (n *Node) serveFeed(ctx context.Context, header []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	g := n.member(string(header))
	if g == nil {
		c.Reset()
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go endSilentFeed(ctx, g, c.Reset)
	progress := &stream.Progress{}
	defer n.feeds.add(feed{database: string(header), subscriber: c.Peer(), progress: progress})()
	if err := stream.Serve(ctx, c, g, n.path(checkpoints), progress, n.shipped(string(header), c.Peer())); err != nil {
		n.log.Debug("a feed ended", "database", string(header), "subscriber", c.Peer(), "error", err)
	}
}

// serveCommit is the leader's door for changesets of other servers.
func (n *Node) serveCommit(ctx context.Context, header []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	ctx, database, err := decodeCommitHeader(ctx, header)
	if err != nil {
		return
	}
	term := n.leadingTerm(database)
	b, err := io.ReadAll(io.LimitReader(c, commitMax+1))
	if err != nil || len(b) > commitMax { // a commit that is cut must not look like a whole one
		c.Reset()
		return
	}
	if d := n.open(database); d != nil && term != 0 {
		if m, ok := n.members.Topology().Member(c.Peer()); ok {
			d.writers.count(m.Region)
		}
	}
	_, _ = c.Write(n.commitFor(ctx, database, term, b))
}

// leadingTerm gives the term in which this server leads a database, 0 when it does not.
func (n *Node) leadingTerm(database string) uint64 {
	if d := n.open(database); d != nil && d.group != nil {
		if term, ready := d.group.LeaderReady(); ready {
			return term
		}
	}
	return 0
}

// commitFor carries out a commit of another server that began to arrive in a term.
// In a later one its sender may have been told that it never came to be: a leader
// that was frozen, deposed and elected again finds such commits in its buffers.
func (n *Node) commitFor(ctx context.Context, database string, term uint64, b []byte) []byte {
	fail := func(err error) []byte { return peererr.EncodeRefusal(err, n.formatLevel()) }
	d := n.open(database)
	if d == nil || d.door == nil || term == 0 || term != n.leadingTerm(database) {
		return fail(commit.ErrNotLeader)
	}
	req, err := graphstore.DecodeCommit(b)
	if err != nil {
		return fail(err)
	}
	applied, err := d.door.Commit(ctx, req)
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
func (n *Node) commitAt(ctx context.Context, leader, database string, c *graphstore.Commit) (commit.Applied, error) {
	var out commit.Applied
	m, ok := n.members.Topology().Member(leader)
	if !ok {
		return out, commit.ErrNotLeader
	}
	answer, err := n.ask(ctx, m.Cluster, leader, transport.Commit, commitHeader(ctx, database), c.Append(nil))
	if err != nil {
		return out, errors.Join(commit.ErrOutcomeUnknown, err)
	}
	if answer[0] != 0 {
		return out, peererr.DecodeRefusal(answer)
	}
	return out, json.NewDecoder(bytes.NewReader(answer[1:])).Decode(&out)
}
