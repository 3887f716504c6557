package peer

import (
	"context"
	"encoding/json"
	"sync"

	"graticule/node/internal/local"
)

// CallAny is CallLong for a server that may be this one.
func (n *RPC) CallAny(ctx context.Context, server string, req Request, out any) error {
	if server != n.ID {
		return n.CallLong(ctx, server, req, out)
	}
	req.From = n.ID
	answer, err := n.Answer(ctx, req)
	if err != nil {
		return err
	}
	b, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, out)
}

// Gather asks all live servers, this one too, and returns by server the answers that come within local.StatusTimeout.
func Gather[T any](ctx context.Context, n *RPC, op string) map[string]T {
	ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
	defer cancel()
	var mu sync.Mutex
	var calls sync.WaitGroup
	answers := map[string]T{}
	for _, m := range n.Members.Topology().Alive() {
		calls.Go(func() {
			var answer T
			if n.CallAny(ctx, m.ID, Request{Op: op}, &answer) == nil {
				mu.Lock()
				defer mu.Unlock()
				answers[m.ID] = answer
			}
		})
	}
	calls.Wait()
	return answers
}
