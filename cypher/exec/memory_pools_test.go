package exec

import (
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestThePoolOfADatabaseCountsInThatOfTheServer(t *testing.T) {
	server := &MemoryPool{Limit: 12 << 20}
	a, b := Account{Pool: &MemoryPool{Limit: 8 << 20, Parent: server}}, Account{Pool: &MemoryPool{Limit: 8 << 20, Parent: server}}
	if err := a.Take(6 << 20); err != nil {
		t.Fatal(err)
	}
	for account, setting := range map[*Account]string{&a: " db.memory.transaction.total", &b: " dbms.memory.transaction.total"} {
		if err := account.Take(6 << 20); !SharedMemoryShort(err) || !strings.Contains(err.Error(), setting) {
			t.Errorf("%v, want a shortage of%s", err, setting)
		}
	}
	if a.Close(); server.Used() != 0 || b.Pool.Used() != 0 {
		t.Errorf("%d and %d bytes are still counted", server.Used(), b.Pool.Used())
	}
}

func TestALoneTransactionWaitsForAPassingShortage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runtime.GC()
		a := Account{Pool: &MemoryPool{Heap: heapBytes() + 32<<20}}
		var inFlight atomic.Pointer[[64 << 20]byte]
		inFlight.Store(new([64 << 20]byte))
		time.AfterFunc(drainTimeout/2, func() { inFlight.Store(nil) })
		began := time.Now()
		if err := a.Take(2 << 20); err != nil || time.Since(began) < drainTimeout/2 {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

func TestSmallRequestsNoticeAFullHeapSoon(t *testing.T) {
	pool := &MemoryPool{Heap: 1 << 50}
	if !pool.fitsHeap(1) {
		t.Fatal("no room in an empty heap")
	}
	pool.Heap = 1
	granted := 0
	for granted <= 1000 && pool.fitsHeap(1) {
		granted++
	}
	if granted != heapCredit/requestCost || pool.fitsHeap(1) {
		t.Errorf("%d requests were granted after the heap had filled, or one after a refusal", granted)
	}
}
