package peer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"graticule/internal/idle"
	"graticule/internal/packstream"
	"graticule/node/internal/failure"
	"graticule/node/internal/peererr"
	"graticule/transport"
)

const (
	CallTimeout = 5 * time.Second
	CallMax     = 16 << 20 // bytes of a question or an answer
	CommitMax   = 1 << 30  // bytes of a commit: a whole entry and its footprint
)

// Request is one question between servers, as JSON on an Admin stream.
type Request struct {
	Op       string   `json:"op"`
	Database string   `json:"database,omitempty"`
	Servers  []string `json:"servers,omitempty"`
	Payload  []byte   `json:"payload,omitempty"`
	Span     []byte   `json:"span,omitempty"` // trace id (16) and span id (8) of what asks, when it is traced
	From     string   `json:"-"`              // the caller, as the transport authenticated it
}

type Reply struct {
	Error string          `json:"error,omitempty"`
	Code  string          `json:"code,omitempty"` // of the error; see peererr
	Value json.RawMessage `json:"value,omitempty"`
}

// Call asks another server and decodes its answer into out.
func (n *RPC) Call(ctx context.Context, server string, req Request, out any) error {
	ctx, cancel := idle.WithTimeout(ctx, CallTimeout)
	defer cancel()
	return n.CallLong(ctx, server, req, out)
}

// CallLong is call for what may take until ctx ends.
func (n *RPC) CallLong(ctx context.Context, server string, req Request, out any) error {
	m, ok := n.Members.Topology().Member(server)
	if !ok {
		return fmt.Errorf("%w: server %s is not known", failure.ErrNotAsked, server)
	}
	b, err := json.Marshal(req)
	if err != nil {
		return fmt.Errorf("encode call: %w", err)
	}
	answer, err := n.Ask(ctx, m.Cluster, server, transport.Admin, nil, b)
	if err != nil {
		return err
	}
	var r Reply
	if err := json.Unmarshal(answer, &r); err != nil {
		return fmt.Errorf("%w: %v", failure.ErrNoAnswer, err)
	}
	if r.Error != "" {
		return peererr.Decode(r.Code, r.Error)
	}
	return json.Unmarshal(r.Value, out)
}

// Ask sends one message on a stream of its own and reads the answer, for which it
// waits until ctx ends.
func (n *RPC) Ask(ctx context.Context, addr, server string, kind transport.Kind, header, body []byte) ([]byte, error) {
	dial, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	c, err := n.Network.Dial(dial, addr, server, kind, header)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", failure.ErrNotAsked, err)
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	tracked := idle.Track(ctx, c)
	if _, err := tracked.Write(body); err != nil {
		return nil, fmt.Errorf("%w: %v", failure.ErrNoAnswer, err)
	}
	if err := c.CloseWrite(); err != nil {
		return nil, fmt.Errorf("%w: %v", failure.ErrNoAnswer, err)
	}
	answer, err := io.ReadAll(io.LimitReader(tracked, CallMax+1))
	if err == nil && len(answer) > CallMax {
		err = fmt.Errorf("the answer is longer than %d MiB", CallMax>>20)
	}
	if err != nil || len(answer) == 0 {
		return nil, fmt.Errorf("%w: %v", failure.ErrNoAnswer, err)
	}
	return answer, nil
}

func (n *RPC) ServeCall(ctx context.Context, _ []byte, c transport.Conn) {
	defer c.Close()
	stop := context.AfterFunc(ctx, c.Reset)
	defer stop()
	b, err := io.ReadAll(io.LimitReader(c, CallMax))
	if err != nil {
		return
	}
	req := Request{From: c.Peer()}
	var r Reply
	if err := json.Unmarshal(b, &req); err != nil {
		r.Error = "the question cannot be read"
	} else if v, err := n.Answer(ctx, req); err != nil {
		r.Code, r.Error = peererr.Encode(err, n.FormatLevel())
	} else if r.Value, err = json.Marshal(v); err != nil {
		r.Error = err.Error()
	}
	if out, err := json.Marshal(r); err == nil {
		_, _ = c.Write(out)
	}
}

// Encoding is how values travel from server to server.
var Encoding = packstream.Options{UTC: true, Servers: true}
