//go:build !purego

package simd

import "golang.org/x/sys/cpu"

// supported lists the kernels that this processor runs, the fastest first.
func supported() (all []*kernels) {
	if cpu.X86.HasAVX2 && cpu.X86.HasFMA {
		if cpu.X86.HasAVX512F && cpu.X86.HasAVX512BW {
			all = append(all, &kernelsAVX512)
		}
		all = append(all, &kernelsAVX2)
	}
	return append(all, &kernels{name: "Go"})
}
