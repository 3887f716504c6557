package peer

import (
	"context"
	"fmt"

	"graticule/node/internal/peerauth"
)

// Handler serves one operation. Its result is sent as JSON.
type Handler func(ctx context.Context, req Request) (any, error)

type peerOp struct {
	access peerauth.Access
	serve  Handler
}

// Operations holds the operations of Admin streams by name. It is complete before the first is served.
type Operations map[string]peerOp

func (ops Operations) Handle(name string, access peerauth.Access, serve Handler) {
	if _, taken := ops[name]; taken {
		panic("peer operation registered twice: " + name)
	}
	ops[name] = peerOp{access, serve}
}

// Answer authorizes and serves a request of req.From.
func (n *RPC) Answer(ctx context.Context, req Request) (any, error) {
	op, ok := n.Ops[req.Op]
	if !ok {
		return nil, fmt.Errorf("unknown question %q", req.Op)
	}
	if err := n.Gate.Admit(ctx, req.From, op.access); err != nil {
		return nil, err
	}
	return op.serve(ctx, req)
}
