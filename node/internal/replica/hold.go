package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
)

// A hold keeps the replicas of a database closed while it is recreated. Otherwise a commit could be acknowledged after
// the seed was taken, and be deleted with the old database. It is a lease in memory, so it ends by itself if the server
// that recreates the database fails.
const (
	holdLease   = 20 * time.Second
	holdRenewal = 4 * time.Second
	// HoldMargin is how long the holds can be relied on after Hold has returned.
	HoldMargin = 8 * time.Second
	holdPoll   = 10 * time.Millisecond
)

// HoldRequest is the payload of the operation "hold".
type HoldRequest struct {
	Lease time.Duration `json:"lease"`           // 0 releases the hold
	Renew bool          `json:"renew,omitempty"` // only prolongs it, and fails if it has ended
}

// holds are the holds on this server. The zero value has none.
type holds struct {
	mu     sync.Mutex
	leases map[string]*time.Timer // by database id
	store  sync.Mutex             // held while the store of a closed replica is open
}

func (h *holds) has(id string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.leases[id] != nil
}

// set takes, renews or releases a hold, and calls changed whenever it begins or ends.
func (h *holds) set(id string, req HoldRequest, changed func()) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if old := h.leases[id]; old != nil {
		old.Stop()
		delete(h.leases, id)
	} else if req.Renew {
		return errors.New("its replica was reopened meanwhile")
	}
	defer changed()
	if req.Lease <= 0 {
		return nil
	}
	if h.leases == nil {
		h.leases = map[string]*time.Timer{}
	}
	var lease *time.Timer
	lease = time.AfterFunc(min(req.Lease, holdLease), func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.leases[id] == lease {
			delete(h.leases, id)
			changed()
		}
	})
	h.leases[id] = lease
	return nil
}

func (n *Set) opHold(ctx context.Context, req peer.Request) (any, error) {
	var hold HoldRequest
	if err := json.Unmarshal(req.Payload, &hold); err != nil {
		return nil, fmt.Errorf("read hold: %w", err)
	}
	state, _ := n.Catalog.State()
	def := state.ByID(req.Database)
	if def.ID == "" {
		return nil, catalog.ErrDatabaseNotFound
	}
	if err := n.holds.set(def.ID, hold, func() { signal(n.wakeup) }); err != nil || hold.Lease <= 0 || hold.Renew {
		return Holding{}, err
	}
	return n.inspect(ctx, def)
}

// inspect waits until a held replica is closed, and finds out how far it is.
func (n *Set) inspect(ctx context.Context, def *catalog.Database) (Holding, error) {
	for n.reconciler.working(def.ID) || n.Get(def.ID) != nil {
		if !n.holds.has(def.ID) {
			return Holding{}, errors.New("its replica did not close in time")
		}
		if !local.Sleep(ctx, holdPoll) {
			return Holding{}, context.Cause(ctx)
		}
	}
	h, err := n.holding(def.ID)
	if err == nil && h.Files {
		err = n.withClosedStore(def, func(store *graphstore.Store) error {
			at := store.Applied()
			if at.Incarnation = 0; ComparePositions(at, h.Last) > 0 {
				h.Last = at
			}
			log, err := n.Logs.State(def.ID)
			if err == nil && log.First > at.Index+1 {
				err = fmt.Errorf("its store ends at entry %d and its log begins at %d", at.Index, log.First)
			}
			return err
		})
	}
	if err != nil {
		h.Problem = err.Error()
	}
	return h, nil
}

// withClosedStore opens the store of a held replica for the time of a call.
func (n *Set) withClosedStore(def *catalog.Database, use func(*graphstore.Store) error) error {
	if cause, quarantined := n.stopped.Load(def.ID); quarantined {
		return fmt.Errorf("it is quarantined: %v", cause)
	}
	if from, err := n.Logs.Overruled(def.ID); from > 0 || err != nil {
		return errors.Join(errors.New("the other servers have gone on without some of its commits"), err)
	}
	n.holds.store.Lock()
	defer n.holds.store.Unlock()
	store, err := n.openAside(def, n.Path("databases", def.ID, "store"))
	if err != nil {
		return err
	}
	return errors.Join(use(store), store.Close())
}

// Hold closes the replicas of a database on all servers that answer, and calls use with what they store. If that
// succeeds they stay closed for at least HoldMargin more; otherwise they reopen.
func (n *Set) Hold(ctx context.Context, def *catalog.Database, use func(context.Context, Holdings) error) error {
	all := n.Holdings(ctx, def.ID)
	maps.DeleteFunc(all, func(_ string, h Holding) bool { return !h.Files })
	servers := slices.Collect(maps.Keys(all))
	work, cancel := context.WithCancelCause(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for local.Sleep(work, holdRenewal) { // a failure shows in the last renewal
			limited, cancel := context.WithTimeout(work, holdRenewal)
			_, _ = n.holdAt(limited, servers, def, HoldRequest{Lease: holdLease, Renew: true})
			cancel()
		}
	})
	all, err := n.holdAt(work, servers, def, HoldRequest{Lease: holdLease})
	if err == nil {
		err = use(work, all)
	}
	cancel(nil)
	renewing.Wait()
	last, done := context.WithTimeout(context.WithoutCancel(ctx), peer.CallTimeout)
	defer done()
	if err == nil {
		_, err = n.holdAt(last, servers, def, HoldRequest{Lease: holdLease, Renew: true})
	}
	if err != nil {
		_, _ = n.holdAt(last, servers, def, HoldRequest{}) // the leases end anyway
	}
	return err
}

func (n *Set) holdAt(ctx context.Context, servers []string, def *catalog.Database, hold HoldRequest) (Holdings, error) {
	payload, err := json.Marshal(hold)
	if err != nil {
		return nil, err
	}
	req := peer.Request{Op: "hold", Database: def.ID, Payload: payload}
	answers := make([]Holding, len(servers))
	var asked errgroup.Group
	for i, id := range servers {
		asked.Go(func() (err error) {
			if id == n.ID {
				var answer any
				answer, err = n.opHold(ctx, req)
				answers[i], _ = answer.(Holding)
			} else {
				err = n.Peers.CallLong(ctx, id, req, &answers[i])
			}
			if err != nil {
				state, _ := n.Catalog.State()
				return fmt.Errorf("server '%s': %w", state.ServerName(id), err)
			}
			return nil
		})
	}
	err = asked.Wait()
	all := Holdings{}
	for i, id := range servers {
		all[id] = answers[i]
	}
	return all, err
}
