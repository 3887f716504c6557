package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"graticule/catalog"
	"graticule/node/internal/failure"
	"graticule/node/internal/peer"
	"graticule/node/internal/rejoin"
	"graticule/replication"
)

// rejoining implements rejoin.Server.
type rejoining struct{ n *Set }

func (r rejoining) Peers() (ids []string) {
	state, _ := r.n.Catalog.State()
	for id := range state.Servers {
		if id != r.n.ID {
			ids = append(ids, id)
		}
	}
	return ids
}

// Current is false on a secondary of system, whose source may have returned with an old catalog too.
func (r rejoining) Current() bool {
	g := r.n.System.Group()
	if g == nil {
		return false
	}
	_, led := g.Leader()
	entries, _ := g.Lag()
	return led && g.CaughtUp() && entries == 0
}

func (r rejoining) Ask(ctx context.Context, server string) (answer rejoin.Answer, err error) {
	if r.n.FormatLevel() < replication.Level3 {
		return answer, rejoin.ErrRefused
	}
	state, _ := r.n.Catalog.State()
	var ids []string
	for _, def := range state.Databases {
		ids = append(ids, def.ID)
	}
	payload, _ := json.Marshal(ids) // strings
	err = r.n.Peers.Call(ctx, server, peer.Request{Op: "dropped", Payload: payload}, &answer)
	switch {
	case errors.Is(err, catalog.ErrServerDropped): // none of its replicas belongs to a database any more
		return rejoin.Answer{Dropped: ids, Current: true}, nil
	case err != nil && !errors.Is(err, failure.ErrNoAnswer):
		err = errors.Join(rejoin.ErrRefused, err)
	}
	return answer, err
}

func (n *Set) opDropped(_ context.Context, req peer.Request) (any, error) {
	var ids []string
	if err := json.Unmarshal(req.Payload, &ids); err != nil {
		return nil, fmt.Errorf("read database ids: %w", err)
	}
	current := rejoining{n}.Current() // before the state is read
	state, _ := n.Catalog.State()
	ids = slices.DeleteFunc(ids, func(id string) bool { return !slices.Contains(state.Dropped, id) })
	return rejoin.Answer{Dropped: ids, Current: current}, nil
}
