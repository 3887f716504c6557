package peerauth

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"graticule/catalog"
)

// ErrNotEnabled refuses a server that an administrator has not enabled. Nothing was done.
var ErrNotEnabled = errors.New("the server is not enabled in the cluster")

// Access names the callers that an operation admits. No rule admits a dropped server, and the zero value admits nobody.
type Access int

const (
	// Members admits servers that were enabled, also while they are cordoned or deallocated. It is the rule for
	// whatever carries graph data or changes state.
	Members Access = iota + 1
	// Joiners also admits free and unregistered servers. It is for what a server needs to join and to route clients.
	Joiners
)

// catalogLag is how long a refusal waits for the catalog: a server may learn before this one that it was enabled.
const catalogLag = time.Second

// Gate authorizes peers.
type Gate struct {
	// State returns the catalog and a channel that is closed when it changes.
	State func() (*catalog.State, <-chan struct{})
	// SystemMembers returns the Raft members of the system database, or nil if this server is not one. They count as
	// members before they are registered, as during bootstrap.
	SystemMembers func() []string
}

// Admit returns nil if the rule admits the server, and otherwise ErrNotEnabled or catalog.ErrServerDropped.
func (g Gate) Admit(ctx context.Context, server string, rule Access) error {
	var timeout <-chan time.Time
	for {
		state, changed := g.State()
		if err := g.check(state, server, rule); !errors.Is(err, ErrNotEnabled) {
			return err
		}
		if timeout == nil {
			timeout = time.After(catalogLag)
		}
		select {
		case <-changed:
		case <-timeout:
			return ErrNotEnabled
		case <-ctx.Done():
			return ErrNotEnabled
		}
	}
}

func (g Gate) check(state *catalog.State, server string, rule Access) error {
	switch {
	case slices.Contains(state.DroppedServers, server):
		return catalog.ErrServerDropped
	case rule == Joiners, rule == Members && (Enabled(state, server) || slices.Contains(g.SystemMembers(), server)):
		return nil
	}
	return ErrNotEnabled
}

// Enabled reports whether the catalog lists a server in any state but Free.
func Enabled(state *catalog.State, server string) bool {
	s := state.Servers[server]
	return s != nil && s.State != "Free"
}

// AdmitChange authorizes an encoded catalog command. Members may propose any; others only their own registration.
func (g Gate) AdmitChange(ctx context.Context, server string, command []byte) error {
	if state, _ := g.State(); !Enabled(state, server) && registersItself(state, server, command) {
		return g.Admit(ctx, server, Joiners)
	}
	return g.Admit(ctx, server, Members)
}

func registersItself(state *catalog.State, server string, command []byte) bool {
	var c catalog.Command
	d := json.NewDecoder(bytes.NewReader(command))
	d.DisallowUnknownFields()
	if d.Decode(&c) != nil || c.Register == nil || c.Register.ID != server {
		return false
	}
	wanted := c.Register.State
	c.Register, c.Token = nil, ""
	// Until an administrator decides for the cluster, the joining server's own setting decides.
	autoEnable := state.AutoEnable == nil || *state.AutoEnable
	return c.IsZero() && (wanted == "Free" || wanted == "Enabled" && autoEnable)
}

// AwaitDropped blocks until the server is dropped or ctx ends, and reports whether it was dropped.
func (g Gate) AwaitDropped(ctx context.Context, server string) bool {
	for {
		state, changed := g.State()
		if slices.Contains(state.DroppedServers, server) {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}
