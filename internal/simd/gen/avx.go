package main

import "fmt"

// A width is a class of registers.
type width struct {
	prefix string
	bytes  int
}

var ymm, zmm = width{"Y", 32}, width{"Z", 64}

func (w width) reg(n int) string { return fmt.Sprint(w.prefix, n) }

// avx writes AVX2 or AVX-512, which share all code but for the width. SI, DI and DX point to the operands, and CX counts
// the bytes left. Registers 0 to 3 hold sums, 4 to 7 are temporary, and 14 and 13 hold constants.
type avx struct {
	*text
	widest width
}

// A step handles one register's worth of bytes at an offset, and adds to register sum.
type step func(w width, offset, sum int)

func (a avx) loop(name string, w width, unroll int, pointers []string, s step) {
	a.line("%s:", name)
	a.op("CMPQ CX, $%d", unroll*w.bytes)
	a.op("JLT %sDone", name)
	for i := range unroll {
		s(w, i*w.bytes, i)
	}
	for _, p := range pointers {
		a.op("ADDQ $%d, %s", unroll*w.bytes, p)
	}
	a.op("SUBQ $%d, CX", unroll*w.bytes)
	a.op("JMP %s", name)
	a.line("%sDone:", name)
}

// sum runs a step over all bytes, and leaves four or two partial sums in X0.
func (a avx) sum(add string, pointers []string, s step) {
	w := a.widest
	for i := range 4 {
		a.op("VPXOR Y%d, Y%[1]d, Y%[1]d", i) // this clears the whole Z register
	}
	a.loop("unrolled", w, 4, pointers, s)
	for _, pair := range [][2]int{{1, 0}, {3, 2}, {2, 0}} {
		a.op("%s %s, %s, %[3]s", add, w.reg(pair[0]), w.reg(pair[1]))
	}
	if w == zmm {
		a.loop("wide", zmm, 1, pointers, s)
		a.op("VEXTRACTF64X4 $1, Z0, Y1") // before an instruction on Y0 clears the upper half
		a.op("%s Y1, Y0, Y0", add)
	}
	a.loop("narrow", ymm, 1, pointers, s)
	a.op("VEXTRACTF128 $1, Y0, X1")
	a.op("%s X1, X0, X0", add)
}

func (a avx) arguments(first, second string) {
	a.op("MOVQ %s+0(FP), SI", first)
	a.op("MOVQ %s+8(FP), DI", second)
	a.op("MOVQ bytes+16(FP), CX")
}

func (a avx) leave() {
	a.op("VZEROUPPER")
	a.op("RET")
}

func (a avx) floatSum(bits int, difference bool) {
	a.arguments("a", "b")
	a.sumFloats(bits, difference)
	a.op("VMOVS%s X0, ret+24(FP)", floatSuffix(bits))
	a.leave()
}

func floatSuffix(bits int) string { return map[int]string{32: "S", 64: "D"}[bits] }

// dotRows repeats the code of dot32, and so rounds alike. R9 and R10 point to the next row and product.
func (a avx) dotRows() {
	for i, argument := range []string{"rows", "products", "n"} {
		a.op("MOVQ %s+%d(FP), R%d", argument, 24+8*i, 9+i)
	}
	a.line("row:")
	a.arguments("a", "matrix")
	a.op("MOVL (R9), AX")
	a.op("IMULQ CX, AX")
	a.op("ADDQ AX, DI")
	a.sumFloats(32, false)
	a.op("VCVTSS2SD X0, X0, X0")
	a.op("VMOVSD X0, (R10)")
	a.op("ADDQ $4, R9")
	a.op("ADDQ $8, R10")
	a.op("DECQ R11")
	a.op("JNE row")
	a.leave()
}

// sumFloats leaves the sum of the products, or of the squared differences, in X0.
func (a avx) sumFloats(bits int, difference bool) {
	t := floatSuffix(bits)
	a.sum("VADDP"+t, []string{"SI", "DI"}, func(w width, offset, sum int) {
		x, other := w.reg(4), fmt.Sprintf("%d(DI)", offset)
		a.op("VMOVUP%s %d(SI), %s", t, offset, x)
		if difference {
			a.op("VSUBP%s %s, %s, %[3]s", t, other, x)
			other = x
		}
		a.op("VFMADD231P%s %s, %s, %s", t, other, x, w.reg(sum))
	})
	for range 64 / bits {
		a.op("VHADDP%s X0, X0, X0", t)
	}
}

func (a avx) returnInteger(offset int) {
	a.op("VPHADDD X0, X0, X0")
	a.op("VPHADDD X0, X0, X0")
	a.op("VMOVD X0, AX")
	a.op("MOVL AX, ret+%d(FP)", offset)
	a.leave()
}

func (a avx) dot8() {
	a.arguments("a", "b")
	a.sum("VPADDD", []string{"SI", "DI"}, func(w width, offset, sum int) {
		x, y := w.reg(4), w.reg(5)
		for _, at := range []int{offset, offset + w.bytes/2} {
			a.op("VPMOVSXBW %d(SI), %s", at, x)
			a.op("VPMOVSXBW %d(DI), %s", at, y)
			a.op("VPMADDWD %s, %s, %[2]s", y, x)
			a.op("VPADDD %s, %s, %[2]s", x, w.reg(sum))
		}
	})
	a.returnInteger(24)
}

func (a avx) constant(word string, register int) {
	a.op("MOVL $%s, AX", word)
	a.op("VMOVD AX, X%d", register)
	a.op("VPBROADCASTD X%d, %s", register, a.widest.reg(register))
}

func (a avx) dot4() {
	a.op("MOVQ codes+0(FP), SI")
	a.op("MOVQ low+8(FP), DI")
	a.op("MOVQ high+16(FP), DX")
	a.op("MOVQ bytes+24(FP), CX")
	a.constant("0x0f0f0f0f", 14)
	a.constant("0x00010001", 13)
	a.sum("VPADDD", []string{"SI", "DI", "DX"}, func(w width, offset, sum int) {
		low, high, and := w.reg(4), w.reg(5), map[width]string{ymm: "VPAND", zmm: "VPANDD"}[w]
		a.op("VMOVUPS %d(SI), %s", offset, low)
		a.op("VPSRLW $4, %s, %s", low, high)
		a.op("%s %s, %s, %[3]s", and, w.reg(14), low)
		a.op("%s %s, %s, %[3]s", and, w.reg(14), high)
		a.op("VPMADDUBSW %d(DI), %s, %[2]s", offset, low)
		a.op("VPMADDUBSW %d(DX), %s, %[2]s", offset, high)
		a.op("VPADDW %s, %s, %[2]s", high, low) // four products of at most 15 * 128 fit into 16 bits
		a.op("VPMADDWD %s, %s, %[2]s", w.reg(13), low)
		a.op("VPADDD %s, %s, %[2]s", low, w.reg(sum))
	})
	a.returnInteger(32)
}

func (a avx) scale(add bool) {
	a.arguments("dst", "a")
	a.op("VMOVSS factor+24(FP), X14")
	a.op("VBROADCASTSS X14, %s", a.widest.reg(14))
	s := func(w width, offset, _ int) {
		x := w.reg(4)
		if add {
			a.op("VMOVUPS %d(SI), %s", offset, x)
			a.op("VFMADD231PS %d(DI), %s, %s", offset, w.reg(14), x)
		} else {
			a.op("VMULPS %d(DI), %s, %s", offset, w.reg(14), x)
		}
		a.op("VMOVUPS %s, %d(SI)", x, offset)
	}
	a.loop("unrolled", a.widest, 128/a.widest.bytes, []string{"SI", "DI"}, s)
	a.loop("narrow", ymm, 1, []string{"SI", "DI"}, s)
	a.leave()
}

// sumRows takes as many columns at a time as fit into the registers, and goes through all rows for them. R8 is the stride,
// R9 and R10 point to the rows and the factors, R11 is their number and BX counts them.
func (a avx) sumRows() {
	a.arguments("sum", "matrix")
	for i, argument := range []string{"stride", "rows", "factors", "n"} {
		a.op("MOVQ %s+%d(FP), R%d", argument, 24+8*i, 8+i)
	}
	columns := func(w width, registers int) {
		bytes := registers * w.bytes
		a.line("columns%d:", bytes)
		a.op("CMPQ CX, $%d", bytes)
		a.op("JLT done%d", bytes)
		for i := range registers {
			a.op("VPXOR Y%d, Y%[1]d, Y%[1]d", i)
		}
		a.op("XORQ BX, BX")
		a.line("row%d:", bytes)
		a.op("MOVL (R9)(BX*4), AX")
		a.op("IMULQ R8, AX")
		a.op("ADDQ DI, AX")
		a.op("VBROADCASTSS (R10)(BX*4), %s", w.reg(14))
		for i := range registers {
			a.op("VFMADD231PS %d(AX), %s, %s", i*w.bytes, w.reg(14), w.reg(i))
		}
		a.op("INCQ BX")
		a.op("CMPQ BX, R11")
		a.op("JLT row%d", bytes)
		for i := range registers {
			a.op("VMOVUPS %s, %d(SI)", w.reg(i), i*w.bytes)
		}
		a.op("ADDQ $%d, SI", bytes)
		a.op("ADDQ $%d, DI", bytes)
		a.op("SUBQ $%d, CX", bytes)
		a.op("JMP columns%d", bytes)
		a.line("done%d:", bytes)
	}
	columns(a.widest, 256/a.widest.bytes)
	columns(ymm, 2)
	columns(ymm, 1)
	a.leave()
}

func (a avx) prefetch() {
	a.op("MOVQ p+0(FP), SI")
	a.op("MOVQ bytes+8(FP), CX")
	a.op("ADDQ SI, CX")
	a.op("ANDQ $-64, SI")
	a.line("line:")
	a.op("PREFETCHT0 (SI)")
	a.op("ADDQ $64, SI")
	a.op("CMPQ SI, CX")
	a.op("JCS line")
	a.op("RET")
}
