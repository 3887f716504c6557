package simd

import "unsafe"

// prefetchMax is how many bytes are requested. The processor fetches what follows them by itself.
const prefetchMax = 512

// Prefetch starts to load a slice into the processor's cache, so that the cache misses of several slices overlap.
func Prefetch[T any](s []T) {
	if len(s) > 0 {
		prefetch(unsafe.Pointer(&s[0]), min(len(s)*int(unsafe.Sizeof(s[0])), prefetchMax))
	}
}
