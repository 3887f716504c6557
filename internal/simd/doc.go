// Package simd has the arithmetic on vectors that the vector index, Cypher's vector functions and the graph algorithms
// share. Each operation runs on AVX-512, AVX2 or NEON, whichever the processor has, or else in plain Go. The build tag
// purego leaves the assembly out, and GODEBUG=cpu.avx512f=off or cpu.avx2=off disables one instruction set.
//
// Kernels differ in the order of their additions, so floating-point results may differ between processors by rounding.
// Nothing that replicas must agree on may be computed here. Integer results are exact.
//
// Slices need no alignment. The first one gives the length, and an operation panics if another is too short.
//
// The assembly is written by ./gen. The package has no goroutines and imports nothing from the module.
package simd

//go:generate go run ./gen
