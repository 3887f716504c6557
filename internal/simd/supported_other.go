//go:build purego || !(amd64 || arm64)

package simd

import "unsafe"

func supported() []*kernels { return []*kernels{{name: "Go"}} }

func prefetch(unsafe.Pointer, int) {}
