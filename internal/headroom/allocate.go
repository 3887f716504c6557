package headroom

import (
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"time"
	"weak"
)

const (
	// largeMin is the size from which a buffer has to find room.
	largeMin = 4 << 20
	// waitMax bounds the wait for other buffers, one of which may be the caller's.
	waitMax = 5 * time.Second
	// garbageShare is the part of the limit that stays free, or the collector would run all the time.
	garbageShare = 8
	// reclaimsMax bounds the rounds of makeRoom: others allocate meanwhile, and evicted pages may still be in use.
	reclaimsMax = 3
)

var large struct {
	sync.Mutex // held while one caller looks for room
	buffers    []weak.Pointer[byte]
}

// Allocate is make([]byte, n), after it has made what room it can. It may take seconds when memory is short.
func Allocate(n int) []byte {
	if n < largeMin {
		return make([]byte, n)
	}
	large.Lock()
	defer large.Unlock()
	for began := time.Now(); !makeRoom(n) && time.Since(began) < waitMax; {
		if forgetCollected(); len(large.buffers) == 0 {
			break
		}
		time.Sleep(20*time.Millisecond + time.Since(began)/4)
	}
	b := make([]byte, n)
	forgetCollected()
	large.buffers = append(large.buffers, weak.Make(&b[0]))
	return b
}

// makeRoom collects garbage and shrinks caches as far as n more bytes need, and reports whether they fit.
func makeRoom(n int) bool {
	for round := 0; shortfall(n) > 0; round++ {
		if round > reclaimsMax || round > 0 && !Reclaim(shortfall(n)) {
			return false
		}
		runtime.GC()
	}
	return true
}

func forgetCollected() {
	large.buffers = slices.DeleteFunc(large.buffers, func(p weak.Pointer[byte]) bool { return p.Value() == nil })
}

// shortfall returns by how much n more bytes would be too many. Garbage counts until it is collected.
func shortfall(n int) int64 {
	samples := []metrics.Sample{
		{Name: "/gc/gomemlimit:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	limit, used := value(0), value(1)-value(2)-value(3)
	return used + int64(n) - (limit - limit/garbageShare)
}
