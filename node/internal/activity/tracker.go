package activity

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"graticule/graphstore"
	"graticule/node/internal/local"
	"graticule/node/internal/securitylog"
)

// LockTable is the locks of one replica.
type LockTable interface {
	Locks() []graphstore.Lock
	Waits() []graphstore.Wait
}

// Tracker lists the open transactions of a server. Its exported fields are set before first use.
type Tracker struct {
	Server     *local.Resources
	LockTables func() []LockTable
	Security   *securitylog.Log
	QueryFile  *slog.Logger // nil: the query log is part of the server's

	transactions, statements atomic.Uint64 // the last numbers given out

	mu   sync.Mutex
	open map[uint64]*Transaction
}

func (tr *Tracker) add(t *Transaction) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.open == nil {
		tr.open = map[uint64]*Transaction{}
	}
	tr.open[t.number] = t
}

func (tr *Tracker) remove(t *Transaction) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	delete(tr.open, t.number)
}

// Count returns the number of open transactions.
func (tr *Tracker) Count() int {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return len(tr.open)
}

// Open returns the open transactions, ordered by id.
func (tr *Tracker) Open() []*Transaction {
	tr.mu.Lock()
	all := slices.Collect(maps.Values(tr.open))
	tr.mu.Unlock()
	slices.SortFunc(all, func(a, b *Transaction) int { return cmp.Compare(a.ID(), b.ID()) })
	return all
}

func (tr *Tracker) find(id string) *Transaction {
	number, _ := parseID(id)
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if t := tr.open[number]; t != nil && t.ID() == id {
		return t
	}
	return nil
}

const idInfix = "-transaction-"

// ID returns the id that users see of a transaction.
func ID(database string, number uint64) string {
	return database + idInfix + strconv.FormatUint(number, 10)
}

func parseID(id string) (number uint64, ok bool) {
	at := strings.LastIndex(id, idInfix)
	if at < 1 {
		return 0, false
	}
	number, err := strconv.ParseUint(id[at+len(idInfix):], 10, 64)
	return number, err == nil
}

// locksHeld counts locks by the number of their transaction.
func (tr *Tracker) locksHeld() map[uint64]int64 {
	held := map[uint64]int64{}
	for _, table := range tr.LockTables() {
		for _, l := range table.Locks() {
			held[l.Transaction]++
		}
	}
	return held
}

// lockWaits returns what blocked transactions wait for, by their numbers.
func (tr *Tracker) lockWaits() map[uint64]graphstore.Wait {
	waits := map[uint64]graphstore.Wait{}
	for _, table := range tr.LockTables() {
		for _, w := range table.Waits() {
			waits[w.Transaction] = w
		}
	}
	return waits
}
