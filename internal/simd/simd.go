package simd

import "slices"

// block is the unit of the kernels in bytes. What remains of a slice is computed in plain Go.
const block = 32

// kernels are the operations of one instruction set, on a positive multiple of block bytes. Those of plain Go are nil.
type kernels struct {
	name             string
	dot32, squared32 func(a, b *float32, bytes int) float32
	dot64, squared64 func(a, b *float64, bytes int) float64
	dot8             func(a, b *int8, bytes int) int32
	dot4             func(codes *byte, low, high *int8, bytes int) int32
	addScaled32      func(sum, a *float32, bytes int, factor float32)
	scale32          func(product, a *float32, bytes int, factor float32)
	sumRows32        func(sum, matrix *float32, bytes, stride int, rows *uint32, factors *float32, n int)
	dotRows32        func(a, matrix *float32, bytes int, rows *uint32, products *float64, n int)
}

var best = supported()[0]

// Instructions names the instruction set in use: AVX-512, AVX2, NEON or Go.
func Instructions() string { return best.name }

// Dot32 returns the dot product.
func Dot32(a, b []float32) float32 { return best.Dot32(a, b) }

// Dot64 returns the dot product.
func Dot64(a, b []float64) float64 { return best.Dot64(a, b) }

// SquaredDistance32 returns the square of the Euclidean distance.
func SquaredDistance32(a, b []float32) float32 { return best.SquaredDistance32(a, b) }

// SquaredDistance64 returns the square of the Euclidean distance.
func SquaredDistance64(a, b []float64) float64 { return best.SquaredDistance64(a, b) }

// Dot8 returns the dot product of at most 100,000 numbers.
func Dot8(a, b []int8) int32 { return best.Dot8(a, b) }

// Dot4 returns the dot product of b and at most 1,000,000 unsigned numbers of four bits. The low halves of the bytes of
// codes belong to the first len(codes) numbers of b, and the high halves to the next as many.
func Dot4(codes []byte, b []int8) int32 { return best.Dot4(codes, b) }

// AddScaled32 adds a times factor to sum.
func AddScaled32(sum, a []float32, factor float32) { best.AddScaled32(sum, a, factor) }

// Scale32 sets product to a times factor. The two may be the same slice.
func Scale32(product, a []float32, factor float32) { best.Scale32(product, a, factor) }

// SumRows32 sets sum to the sum of some rows of a matrix, each times its factor. A row is as long as sum.
func SumRows32(sum, matrix []float32, rows []uint32, factors []float32) {
	best.SumRows32(sum, matrix, rows, factors)
}

// DotRows32 sets each product to Dot32 of a and one of the given rows of a matrix. A row is as long as a.
func DotRows32(a, matrix []float32, rows []uint32, products []float64) {
	best.DotRows32(a, matrix, rows, products)
}

func (k *kernels) Dot32(a, b []float32) (sum float32) {
	b = b[:len(a):len(b)]
	n := 0
	if k.dot32 != nil && len(a) >= block/4 {
		n = len(a) &^ (block/4 - 1)
		sum = k.dot32(&a[0], &b[0], 4*n)
	}
	if n < len(a) {
		sum += dot(a[n:], b[n:])
	}
	return sum
}

func (k *kernels) Dot64(a, b []float64) (sum float64) {
	b = b[:len(a):len(b)]
	n := 0
	if k.dot64 != nil && len(a) >= block/8 {
		n = len(a) &^ (block/8 - 1)
		sum = k.dot64(&a[0], &b[0], 8*n)
	}
	if n < len(a) {
		sum += dot(a[n:], b[n:])
	}
	return sum
}

func (k *kernels) SquaredDistance32(a, b []float32) (sum float32) {
	b = b[:len(a):len(b)]
	n := 0
	if k.squared32 != nil && len(a) >= block/4 {
		n = len(a) &^ (block/4 - 1)
		sum = k.squared32(&a[0], &b[0], 4*n)
	}
	if n < len(a) {
		sum += squaredDistance(a[n:], b[n:])
	}
	return sum
}

func (k *kernels) SquaredDistance64(a, b []float64) (sum float64) {
	b = b[:len(a):len(b)]
	n := 0
	if k.squared64 != nil && len(a) >= block/8 {
		n = len(a) &^ (block/8 - 1)
		sum = k.squared64(&a[0], &b[0], 8*n)
	}
	if n < len(a) {
		sum += squaredDistance(a[n:], b[n:])
	}
	return sum
}

func (k *kernels) Dot8(a, b []int8) (sum int32) {
	b = b[:len(a):len(b)]
	n := 0
	if k.dot8 != nil && len(a) >= block {
		n = len(a) &^ (block - 1)
		sum = k.dot8(&a[0], &b[0], n)
	}
	for i := n; i < len(a); i++ {
		sum += int32(a[i]) * int32(b[i])
	}
	return sum
}

func (k *kernels) Dot4(codes []byte, b []int8) (sum int32) {
	low, high := b[:len(codes)], b[len(codes):2*len(codes):len(b)]
	n := 0
	if k.dot4 != nil && len(codes) >= block {
		n = len(codes) &^ (block - 1)
		sum = k.dot4(&codes[0], &low[0], &high[0], n)
	}
	for i := n; i < len(codes); i++ {
		sum += int32(codes[i]&15)*int32(low[i]) + int32(codes[i]>>4)*int32(high[i])
	}
	return sum
}

// The race detector cannot see into assembly, so it is kept from the plain Go as well: node2vec updates vectors without
// locks on purpose.
//
//go:norace
func (k *kernels) AddScaled32(sum, a []float32, factor float32) {
	a = a[:len(sum):len(a)]
	n := 0
	if k.addScaled32 != nil && len(a) >= block/4 {
		n = len(a) &^ (block/4 - 1)
		k.addScaled32(&sum[0], &a[0], 4*n, factor)
	}
	for i := n; i < len(a); i++ {
		sum[i] += factor * a[i]
	}
}

func (k *kernels) Scale32(product, a []float32, factor float32) {
	a = a[:len(product):len(a)]
	n := 0
	if k.scale32 != nil && len(a) >= block/4 {
		n = len(a) &^ (block/4 - 1)
		k.scale32(&product[0], &a[0], 4*n, factor)
	}
	for i := n; i < len(a); i++ {
		product[i] = factor * a[i]
	}
}

func (k *kernels) SumRows32(sum, matrix []float32, rows []uint32, factors []float32) {
	factors = factors[:len(rows):len(factors)]
	width, n := len(sum), 0
	if k.sumRows32 != nil && width >= block/4 && len(rows) > 0 {
		_ = matrix[(int(slices.Max(rows))+1)*width-1]
		n = width &^ (block/4 - 1)
		k.sumRows32(&sum[0], &matrix[0], 4*n, 4*width, &rows[0], &factors[0], len(rows))
	}
	if n < width {
		clear(sum[n:])
		for i, row := range rows {
			k.AddScaled32(sum[n:], matrix[int(row)*width+n:], factors[i])
		}
	}
}

func (k *kernels) DotRows32(a, matrix []float32, rows []uint32, products []float64) {
	products = products[:len(rows):len(products)]
	if k.dotRows32 != nil && len(a) > 0 && len(a)%(block/4) == 0 && len(rows) > 0 {
		_ = matrix[(int(slices.Max(rows))+1)*len(a)-1]
		k.dotRows32(&a[0], &matrix[0], 4*len(a), &rows[0], &products[0], len(rows))
		return
	}
	for i, row := range rows {
		products[i] = float64(k.Dot32(a, matrix[int(row)*len(a):]))
	}
}

//go:norace
func dot[T float32 | float64](a, b []T) T {
	var even, odd T
	for ; len(a) >= 4 && len(b) >= 4; a, b = a[4:], b[4:] {
		even += a[0]*b[0] + a[2]*b[2]
		odd += a[1]*b[1] + a[3]*b[3]
	}
	for i, x := range a {
		even += x * b[i]
	}
	return even + odd
}

func squaredDistance[T float32 | float64](a, b []T) T {
	var even, odd T
	for ; len(a) >= 4 && len(b) >= 4; a, b = a[4:], b[4:] {
		d0, d1, d2, d3 := a[0]-b[0], a[1]-b[1], a[2]-b[2], a[3]-b[3]
		even, odd = even+(d0*d0+d2*d2), odd+(d1*d1+d3*d3)
	}
	for i, x := range a {
		even += (x - b[i]) * (x - b[i])
	}
	return even + odd
}
