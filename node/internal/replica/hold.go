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
// that recreates the database fails. The replica then reopens behind a fence (fence.go).
const (
	holdLease   = 20 * time.Second
	holdRenewal = 4 * time.Second
	// HoldMargin is how long the holds can be relied on after Hold has returned.
	HoldMargin = 8 * time.Second
	// HoldReserve is how much longer they last at least: the time to send a command that was checked within the margin.
	HoldReserve = holdLease - peer.CallTimeout - HoldMargin - time.Second
	holdPoll    = 10 * time.Millisecond
	// answerPatience is how long Hold waits for a server to answer, or for gossip to find it down.
	answerPatience = 30 * time.Second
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

// unless calls do if a database has no hold, and lets none begin meanwhile.
func (h *holds) unless(id string, do func() error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.leases[id] != nil {
		return nil
	}
	return do()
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
	if err := n.markHeld(def.ID); err != nil {
		return nil, fmt.Errorf("mark the replica as held: %w", err)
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
	h.Diverged = n.isDiverged(def.ID)
	if err == nil && h.Files {
		err = n.withClosedStore(def, func(store *graphstore.Store) error {
			at := store.Applied()
			if at.Incarnation = 0; ComparePositions(at, h.Last) > 0 || h.Diverged {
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
	return errors.Join(use(store), closeAside(store))
}

// Hold closes the replicas of a database on all servers that answer, and calls use with what they store. If that
// succeeds they stay closed for at least HoldMargin more; otherwise they reopen. It fails if one of the needed servers
// is up and does not answer: that one may have more, and may go on committing.
//
// The holds protect a command whose basis was read before Hold, or before a successful call of renew.
func (n *Set) Hold(
	ctx context.Context, def *catalog.Database, needed []string, use func(context.Context, Holdings) error,
) (renew func(context.Context) error, err error) {
	state, _ := n.Catalog.State()
	up := func(id string) bool { return state.Servers[id] != nil && !slices.Contains(n.Unavailable(state), id) }
	all, silent := awaitAnswers(ctx, needed, up, func() Holdings { return n.Holdings(ctx, def.ID) })
	if silent != "" {
		return nil, fmt.Errorf("server '%s' is available and does not say what it has. Try again, stop it, or give up its "+
			"commits by naming other seedingServers", state.ServerName(silent))
	}
	maps.DeleteFunc(all, func(_ string, h Holding) bool { return !h.Files })
	servers := slices.Collect(maps.Keys(all))
	renew = func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
		defer cancel()
		_, err := n.holdAt(ctx, servers, def, HoldRequest{Lease: holdLease, Renew: true})
		return err
	}
	work, cancel := context.WithCancelCause(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for local.Sleep(work, holdRenewal) { // a failure shows in the last renewal
			_ = renew(work)
		}
	})
	all, err = n.holdAt(work, servers, def, HoldRequest{Lease: holdLease})
	if err == nil {
		err = use(work, all)
	}
	cancel(nil)
	renewing.Wait()
	last, done := context.WithTimeout(context.WithoutCancel(ctx), peer.CallTimeout)
	defer done()
	if err == nil {
		err = renew(last)
	}
	if err != nil {
		_, _ = n.holdAt(last, servers, def, HoldRequest{}) // the leases end anyway
	}
	return renew, err
}

// awaitAnswers asks until each needed server has answered or is down. Otherwise it names one that is silent.
func awaitAnswers(ctx context.Context, needed []string, up func(string) bool, ask func() Holdings) (_ Holdings, silent string) {
	for until := time.Now().Add(answerPatience); ; {
		all := ask()
		i := slices.IndexFunc(needed, func(id string) bool { _, answered := all[id]; return !answered && up(id) })
		if i < 0 {
			return all, ""
		}
		if time.Now().After(until) || !local.Sleep(ctx, local.DutyInterval) {
			return nil, needed[i]
		}
	}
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
