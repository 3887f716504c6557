package analytics

import "unsafe"

const hugePage = 2 << 20

// makeScattered is make for an array without pointers that is read at random. With pages of the usual size nearly every
// such read misses the processor's address cache as well, which in a virtual machine costs more than the read itself.
func makeScattered[T float32 | float64 | neighbour](n int) []T {
	s := make([]T, n)
	size := n * int(unsafe.Sizeof(s[0]))
	if size >= 2*hugePage {
		all := unsafe.Slice((*byte)(unsafe.Pointer(&s[0])), size)
		all = all[-uintptr(unsafe.Pointer(&all[0]))%hugePage:]
		adviseHugePages(all[:len(all)-len(all)%hugePage])
	}
	return s
}
