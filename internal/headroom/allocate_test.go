package headroom

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

const mib = 1 << 20

func limitMemory(t *testing.T, bytes int64) {
	before := debug.SetMemoryLimit(bytes)
	t.Cleanup(func() { debug.SetMemoryLimit(before) })
}

type blocks [][]byte

func (b *blocks) Shrink(n int64) (dropped int64) {
	for ; dropped < n && len(*b) > 0; dropped += mib {
		(*b)[0], *b = nil, (*b)[1:]
	}
	return dropped
}

func TestCachesGiveUpWhatIsMissing(t *testing.T) {
	limitMemory(t, 128*mib)
	var cache blocks
	for range 80 {
		cache = append(cache, make([]byte, mib))
	}
	defer Register(&cache)()
	for range 5 {
		if Allocate(60 * mib); shortfall(0) > mib || len(cache) < 25 {
			t.Fatalf("%d bytes too many, with %d MiB cached", shortfall(0), len(cache))
		}
	}
}

func TestAllocateWaitsOnlyForOtherBuffers(t *testing.T) {
	limitMemory(t, 64*mib)
	for _, held := range []time.Duration{time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			began, released := time.Now(), make(chan struct{})
			go func(b []byte) {
				time.Sleep(held)
				runtime.KeepAlive(b)
				close(released)
			}(Allocate(70 * mib))
			if waited := time.Since(began); waited > 0 {
				t.Errorf("the only buffer waited %v", waited)
			}
			Allocate(30 * mib)
			if waited, want := time.Since(began), min(held, waitMax); waited < want || waited > 2*want {
				t.Errorf("waited %v for a buffer held for %v", waited, held)
			}
			<-released
		})
	}
}

func TestReadAll(t *testing.T) {
	limitMemory(t, 64*mib)
	source := func(size int) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{}), int64(size)) }
	for _, size := range []int{0, 5, blockSize, blockSize + 1, 5 * blockSize} {
		want, _ := io.ReadAll(source(size))
		if got, err := ReadAll(iotest.HalfReader(source(size))); err != nil || !bytes.Equal(got, want) {
			t.Errorf("read %d of %d bytes: %v", len(got), size, err)
		}
		if _, err := ReadAll(io.MultiReader(source(size), iotest.ErrReader(io.ErrUnexpectedEOF))); err == nil {
			t.Errorf("a stream that broke after %d bytes passed for whole", size)
		}
	}
	if _, err := ReadAll(source(40 * mib)); !errors.Is(err, ErrNoRoom) {
		t.Errorf("a request too large for the process: %v", err)
	}
}
