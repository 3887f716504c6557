//go:build !purego

package simd

// supported lists the kernels that this processor runs, the fastest first. Go itself needs NEON on arm64.
func supported() []*kernels { return []*kernels{&kernelsNEON, {name: "Go"}} }
