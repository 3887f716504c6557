package simd

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"
)

const lengthMax = 4096

// unaligned returns numbers that start at any byte, between others that a kernel must not use.
func unaligned[T any](offset int, next func() T) []T {
	var zero T
	b := make([]byte, (2*lengthMax+64)*int(unsafe.Sizeof(zero))+offset)
	s := unsafe.Slice((*T)(unsafe.Pointer(&b[offset])), 2*lengthMax+64)
	for i := range s {
		s[i] = next()
	}
	return s
}

// eachLength checks each instruction set with slices of all lengths, whose starts vary.
func eachLength[T any](t *testing.T, next func(*rand.Rand) T, check func(t *testing.T, k *kernels, a, b []T)) {
	for _, k := range supported() {
		t.Run(k.name, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, 2))
			draw := func() T { return next(rng) }
			operands := [][]T{unaligned(0, draw), unaligned(1, draw), unaligned(2, draw), unaligned(3, draw)}
			for n := 0; n <= lengthMax && !t.Failed(); n++ {
				pick := rng.Perm(len(operands))
				check(t, k, operands[pick[0]][rng.IntN(32):][:n], operands[pick[1]][rng.IntN(32):][:n])
			}
		})
	}
}

// A number of this size shows in a sum if it is left out.
func sizeable[T float32 | float64](rng *rand.Rand) T {
	return T((1 + rng.Float64()) * float64(1-2*rng.IntN(2)))
}

func checkSums[T float32 | float64](t *testing.T, a, b []T, dot, squared T, epsilon float64) {
	var wantDot, wantSquared float64
	for i := range a {
		x, y := float64(a[i]), float64(b[i])
		wantDot, wantSquared = wantDot+x*y, wantSquared+(x-y)*(x-y)
	}
	tolerance := 128 * epsilon * float64(len(a))
	if !(math.Abs(float64(dot)-wantDot) <= tolerance && math.Abs(float64(squared)-wantSquared) <= tolerance) {
		t.Errorf("length %d: dot product %v, not %v; squared distance %v, not %v", len(a), dot, wantDot, squared, wantSquared)
	}
}

func TestFloat32(t *testing.T) {
	eachLength(t, sizeable[float32], func(t *testing.T, k *kernels, a, b []float32) {
		checkSums(t, a, b, k.Dot32(a, b), k.SquaredDistance32(a, b), 0x1p-23)
	})
}

func TestFloat64(t *testing.T) {
	eachLength(t, sizeable[float64], func(t *testing.T, k *kernels, a, b []float64) {
		checkSums(t, a, b, k.Dot64(a, b), k.SquaredDistance64(a, b), 0x1p-50)
	})
}

func TestScaling(t *testing.T) {
	eachLength(t, sizeable[float32], func(t *testing.T, k *kernels, a, b []float32) {
		before := slices.Clone(a[:len(a)+16])
		k.AddScaled32(a, b, 0.5) // exact, so that a fused multiplication rounds alike
		for i := range a {
			if a[i] != before[i]+0.5*b[i] {
				t.Fatalf("length %d: sum %d is %v", len(a), i, a[i])
			}
		}
		k.Scale32(a, b, 3)
		for i := range a {
			if a[i] != 3*b[i] {
				t.Fatalf("length %d: product %d is %v", len(a), i, a[i])
			}
		}
		if !slices.Equal(a[len(a):len(before)], before[len(a):]) {
			t.Fatalf("length %d: numbers behind the slice changed", len(a))
		}
		copy(a, before)
	})
}

func TestSumRows(t *testing.T) {
	rows, factors := []uint32{1, 0, 1}, []float32{0.5, -2, 4} // exact, so that a fused multiplication rounds alike
	eachLength(t, sizeable[float32], func(t *testing.T, k *kernels, sum, b []float32) {
		n, matrix, before := len(sum), b[:2*len(sum)], slices.Clone(sum[:len(sum)+16])
		for count := range len(rows) + 1 {
			k.SumRows32(sum, matrix, rows[:count], factors)
			for i := range sum {
				var want float32
				for j, row := range rows[:count] {
					want += factors[j] * matrix[int(row)*n+i]
				}
				if sum[i] != want {
					t.Fatalf("length %d, %d rows: sum %d is %v, not %v", n, count, i, sum[i], want)
				}
			}
		}
		if !slices.Equal(sum[n:len(before)], before[n:]) {
			t.Fatalf("length %d: numbers behind the slice changed", n)
		}
		copy(sum, before)
	})
}

func TestDotRows(t *testing.T) {
	eachLength(t, sizeable[float32], func(t *testing.T, k *kernels, a, b []float32) {
		matrix, got := b[:2*len(a)], []float64{7, 7, 7, 7}
		first, second := float64(k.Dot32(a, matrix)), float64(k.Dot32(a, matrix[len(a):]))
		if k.DotRows32(a, matrix, []uint32{1, 0, 1}, got); !slices.Equal(got, []float64{second, first, second, 7}) {
			t.Errorf("length %d: products %v, not %v and %v", len(a), got, first, second)
		}
	})
}

func TestRowOutsideTheMatrixPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the kernel read past the end of the matrix")
		}
	}()
	SumRows32(make([]float32, 8), make([]float32, 15, 16), []uint32{1, 0}, []float32{1, 1})
}

func TestIntegers(t *testing.T) {
	for name, next := range map[string]func(*rand.Rand) int8{
		"any":     func(rng *rand.Rand) int8 { return int8(rng.Uint32()) },
		"extreme": func(rng *rand.Rand) int8 { return []int8{-128, -128, -1, 127}[rng.IntN(4)] },
	} {
		t.Run(name, func(t *testing.T) {
			eachLength(t, next, func(t *testing.T, k *kernels, a, b []int8) {
				codes, both := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(a))), len(a)), b[:2*len(a)]
				var want8, want4 int32
				for i, c := range codes {
					want8 += int32(a[i]) * int32(b[i])
					want4 += int32(c%16)*int32(both[i]) + int32(c/16)*int32(both[len(a)+i])
				}
				if got8, got4 := k.Dot8(a, b), k.Dot4(codes, both); got8 != want8 || got4 != want4 {
					t.Errorf("length %d: 8 bits give %d, not %d; 4 bits give %d, not %d", len(a), got8, want8, got4, want4)
				}
				Prefetch(a)
			})
		})
	}
}

func TestShortOperandPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the kernel read past the end of a slice")
		}
	}()
	Dot32(make([]float32, 64), make([]float32, 63, 64))
}

func BenchmarkKernels(b *testing.B) {
	const n = 768
	singles, doubles, bytes, codes := make([]float32, n), make([]float64, n), make([]int8, n), make([]byte, n/2)
	for _, k := range supported() {
		for name, run := range map[string]func(){
			"Dot32": func() { k.Dot32(singles, singles) }, "Dot64": func() { k.Dot64(doubles, doubles) },
			"Dot8": func() { k.Dot8(bytes, bytes) }, "Dot4": func() { k.Dot4(codes, bytes) },
		} {
			b.Run(k.name+"/"+name, func(b *testing.B) {
				for b.Loop() {
					run()
				}
			})
		}
	}
}
