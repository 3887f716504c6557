package headroom

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
	"weak"
)

const (
	// largeMin is the size from which a buffer has to find room.
	largeMin = 4 << 20
	// waitMax bounds the wait for other buffers, whose holder may in turn wait for the caller.
	waitMax = 30 * time.Second
	// garbageShare is the part of the limit that stays free, or the collector would run all the time.
	garbageShare = 8
	// reclaimsMax bounds the rounds of makeRoom: others allocate meanwhile, and evicted pages may still be in use.
	reclaimsMax = 3
)

var (
	turn sync.Mutex // held by the one caller of Allocate that waits; taken before mu

	mu      sync.Mutex // makes finding room and taking it one step
	buffers = map[weak.Pointer[byte]]int64{}
)

// Allocate is make([]byte, n) for a caller that holds no other large buffer. When memory is short because of those of
// others, it waits for them.
func Allocate(n int) []byte {
	if n < largeMin {
		return make([]byte, n)
	}
	turn.Lock()
	defer turn.Unlock()
	for began := time.Now(); ; time.Sleep(min(20*time.Millisecond+time.Since(began)/4, time.Second/2)) {
		b := allocate(n, func(held int64) bool {
			return held < debug.SetMemoryLimit(-1)/garbageShare || time.Since(began) >= waitMax
		})
		if b != nil {
			return b
		}
	}
}

// AllocateNow is Allocate without the wait, for a caller that is about to copy a buffer and then give that up.
func AllocateNow(n int) []byte { return allocate(n, func(int64) bool { return true }) }

// MakeRoom collects garbage and shrinks caches before the caller allocates n bytes that it will keep, if that is much.
func MakeRoom(n int) {
	if n >= largeMin {
		mu.Lock()
		defer mu.Unlock()
		makeRoom(n)
	}
}

// allocate returns nil if there is no room, unless anyway, given the bytes of all large buffers, says to go on.
func allocate(n int, anyway func(held int64) bool) []byte {
	if n < largeMin {
		return make([]byte, n)
	}
	mu.Lock()
	defer mu.Unlock()
	fits, held := makeRoom(n), int64(0)
	for p, size := range buffers {
		if p.Value() == nil {
			delete(buffers, p)
		} else {
			held += size
		}
	}
	if !fits && !anyway(held) {
		return nil
	}
	b := make([]byte, n)
	buffers[weak.Make(&b[0])] = int64(n)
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
