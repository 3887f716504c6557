package replica

import (
	"context"
	"errors"
	"fmt"
	"os"

	"graticule/catalog"
	"graticule/internal/durable"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// The end of a hold's lease does not show that its command has failed: that may sit in the log of system, waiting for
// a leader. So a held replica is marked on disk, and reopens only behind a fence, a catalog command that changes
// nothing. Every command with an earlier basis is then applied already, or will be refused.
const heldFile = "held"

// markHeld creates an empty file, for which a full disk has room.
func (n *Set) markHeld(id string) error {
	if err := os.WriteFile(n.Path("databases", id, heldFile), nil, 0o600); err != nil {
		return err
	}
	return durable.Sync(n.Path("databases", id))
}

// held reports whether a replica must stay closed for a recreate.
func (n *Set) held(id string) bool {
	if n.holds.has(id) {
		return true
	}
	_, err := os.Stat(n.Path("databases", id, heldFile))
	return err == nil
}

// endHold removes the mark of a replica whose lease has ended, if its database is still there behind a fence.
func (n *Set) endHold(ctx context.Context, id string) error {
	if n.holds.has(id) || !n.held(id) {
		return nil
	}
	// The timeout is shorter than a lease, so a hold that begins meanwhile is still there when the mark is removed.
	ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
	defer cancel()
	for {
		state, basis := n.Catalog.Basis()
		def := state.ByID(id)
		if def.ID == "" {
			return nil
		}
		err := n.System.Change(ctx, catalog.Command{Basis: basis, AlterDatabase: def})
		if err == nil {
			return n.holds.unless(id, func() error { return os.Remove(n.Path("databases", id, heldFile)) })
		}
		if !errors.Is(err, catalog.ErrChanged) || !local.Sleep(ctx, holdPoll) {
			return fmt.Errorf("it stays closed until the system database confirms that it was not recreated: %w", err)
		}
	}
}
