package main

import (
	"fmt"
	"strings"
)

// neon writes the instructions that every arm64 processor has. R0, R1 and R3 point to the operands, and R2 counts the
// bytes left. V0 to V3 hold sums, V4 to V15 operands, V16 to V19 are temporary, and V20 holds a constant.
type neon struct{ *text }

// An encoding is an instruction that Go's assembler lacks, with all register numbers zero.
type encoding struct {
	name string
	bits uint32
}

// The floating-point instructions work on four numbers of 32 bits, or with doubles added on two of 64.
var (
	fadd   = encoding{"fadd", 0x4e20d400}
	faddp  = encoding{"faddp", 0x6e20d400}
	fsub   = encoding{"fsub", 0x4ea0d400}
	fmul   = encoding{"fmul", 0x6e20dc00}
	fmla   = encoding{"fmla", 0x4e20cc00}
	smull  = encoding{"smull", 0x0e20c000} // eight low bytes to 16 bits
	smull2 = encoding{"smull2", 0x4e20c000}
	smlal  = encoding{"smlal", 0x0e208000}
	smlal2 = encoding{"smlal2", 0x4e208000}
	sadalp = encoding{"sadalp", 0x4e606800} // adds pairs of 16 bits to sums of 32
)

const doubles = 1 << 22

func (e encoding) of(bits int) encoding {
	if bits == 64 {
		e.bits |= doubles
	}
	return e
}

func (n neon) word(e encoding, d, a, b int) {
	n.op("WORD $0x%08x // %s v%d, v%d, v%d", e.bits|uint32(b<<16|a<<5|d), e.name, d, a, b)
}

func (n neon) addPairs(sum, products int) {
	n.op("WORD $0x%08x // %s v%d, v%d", sadalp.bits|uint32(products<<5|sum), sadalp.name, sum, products)
}

// loops loads the operands into V4, V8 and V12 onwards, 64 bytes of each at a time and then 32, and has step handle each
// register. after is told how many registers there were.
func (n neon) loops(pointers []string, step func(i int), after func(registers int)) {
	for _, registers := range []int{4, 2} {
		n.line("loop%d:", registers)
		n.op("CMP $%d, R2", 16*registers)
		n.op("BLT done%d", registers)
		for i, p := range pointers {
			n.transfer("VLD1.P %d(%s), [%s]", p, 4+4*i, registers)
		}
		for i := range registers {
			step(i)
		}
		after(registers)
		n.op("SUB $%d, R2", 16*registers)
		n.op("B loop%d", registers)
		n.line("done%d:", registers)
	}
}

func (n neon) transfer(format, pointer string, first, registers int) {
	var list []string
	for i := range registers {
		list = append(list, vector(first+i))
	}
	n.op(format, 16*registers, pointer, strings.Join(list, ", "))
}

func (n neon) sum(pointers []string, step func(i int)) {
	for i := range 4 {
		n.op("VEOR %s, %[1]s, %[1]s", vector(i))
	}
	n.loops(pointers, step, func(int) {})
}

func (n neon) arguments(first, second string) {
	n.op("MOVD %s+0(FP), R0", first)
	n.op("MOVD %s+8(FP), R1", second)
	n.op("MOVD bytes+16(FP), R2")
}

func (n neon) floatSum(bits int, difference bool) {
	n.arguments("a", "b")
	n.sumFloats(bits, difference)
	n.op("FMOV%s F0, ret+24(FP)", floatSuffix(bits))
	n.op("RET")
}

// dotRows repeats the code of dot32, and so rounds alike. R4 and R5 point to the next row and product.
func (n neon) dotRows() {
	for i, argument := range []string{"rows", "products", "n"} {
		n.op("MOVD %s+%d(FP), R%d", argument, 24+8*i, 4+i)
	}
	n.line("row:")
	n.arguments("a", "matrix")
	n.op("MOVWU.P 4(R4), R8")
	n.op("MUL R2, R8")
	n.op("ADD R8, R1")
	n.sumFloats(32, false)
	n.op("FCVTSD F0, F0")
	n.op("FMOVD.P F0, 8(R5)")
	n.op("SUB $1, R6")
	n.op("CBNZ R6, row")
	n.op("RET")
}

// sumFloats leaves the sum of the products, or of the squared differences, in F0.
func (n neon) sumFloats(bits int, difference bool) {
	n.sum([]string{"R0", "R1"}, func(i int) {
		a, b := 4+i, 8+i
		if difference {
			n.word(fsub.of(bits), a, a, b)
			b = a
		}
		n.word(fmla.of(bits), i, a, b)
	})
	for _, pair := range [][2]int{{0, 1}, {2, 3}, {0, 2}} {
		n.word(fadd.of(bits), pair[0], pair[0], pair[1])
	}
	for range 64 / bits {
		n.word(faddp.of(bits), 0, 0, 0)
	}
}

func (n neon) returnInteger(offset int) {
	for i := 1; i < 4; i++ {
		n.op("VADD V%d.S4, V0.S4, V0.S4", i)
	}
	n.op("VADDV V0.S4, V0")
	n.op("VMOV V0.S[0], R0")
	n.op("MOVW R0, ret+%d(FP)", offset)
	n.op("RET")
}

func (n neon) dot8() {
	n.arguments("a", "b")
	n.sum([]string{"R0", "R1"}, func(i int) {
		n.word(smull, 16, 4+i, 8+i)
		n.word(smull2, 17, 4+i, 8+i)
		n.addPairs(i, 16)
		n.addPairs(i, 17)
	})
	n.returnInteger(24)
}

func (n neon) dot4() {
	n.op("MOVD codes+0(FP), R0")
	n.op("MOVD low+8(FP), R1")
	n.op("MOVD high+16(FP), R3")
	n.op("MOVD bytes+24(FP), R2")
	n.op("VMOVI $15, V20.B16")
	n.sum([]string{"R0", "R1", "R3"}, func(i int) {
		n.op("VAND V20.B16, %s, V16.B16", vector(4+i))
		n.op("VUSHR $4, %s, V17.B16", vector(4+i))
		n.word(smull, 18, 16, 8+i) // four products of at most 15 * 128 fit into 16 bits
		n.word(smlal2, 18, 16, 8+i)
		n.word(smlal, 18, 17, 12+i)
		n.word(smlal2, 18, 17, 12+i)
		n.addPairs(i, 18)
	})
	n.returnInteger(32)
}

func (n neon) scale(add bool) {
	n.arguments("dst", "a")
	n.op("MOVD R0, R3")
	n.op("FMOVS factor+24(FP), F20")
	n.op("VDUP V20.S[0], V20.S4")
	store := func(first int) func(int) {
		return func(registers int) { n.transfer("VST1.P [%[3]s], %[1]d(%[2]s)", "R3", first, registers) }
	}
	if add {
		n.loops([]string{"R1", "R0"}, func(i int) { n.word(fmla, 8+i, 4+i, 20) }, store(8))
	} else {
		n.loops([]string{"R1"}, func(i int) { n.word(fmul, 4+i, 4+i, 20) }, store(4))
	}
	n.op("RET")
}

// sumRows takes 64 bytes of columns at a time and then 32, and goes through all rows for them. R3 is the stride, R4 and R5
// point to the rows and the factors, R6 is their number and R7 counts them.
func (n neon) sumRows() {
	n.arguments("sum", "matrix")
	for i, argument := range []string{"stride", "rows", "factors", "n"} {
		n.op("MOVD %s+%d(FP), R%d", argument, 24+8*i, 3+i)
	}
	for _, registers := range []int{4, 2} {
		n.line("columns%d:", registers)
		n.op("CMP $%d, R2", 16*registers)
		n.op("BLT done%d", registers)
		for i := range registers {
			n.op("VEOR %s, %[1]s, %[1]s", vector(i))
		}
		n.op("MOVD ZR, R7")
		n.line("row%d:", registers)
		n.op("MOVWU (R4)(R7<<2), R8")
		n.op("MUL R3, R8")
		n.op("ADD R1, R8")
		n.op("MOVWU (R5)(R7<<2), R9")
		n.op("VDUP R9, V20.S4")
		n.transfer("VLD1.P %d(%s), [%s]", "R8", 4, registers)
		for i := range registers {
			n.word(fmla, i, 4+i, 20)
		}
		n.op("ADD $1, R7")
		n.op("CMP R6, R7")
		n.op("BLT row%d", registers)
		n.transfer("VST1.P [%[3]s], %[1]d(%[2]s)", "R0", 0, registers)
		n.op("ADD $%d, R1", 16*registers)
		n.op("SUB $%d, R2", 16*registers)
		n.op("B columns%d", registers)
		n.line("done%d:", registers)
	}
	n.op("RET")
}

func (n neon) prefetch() {
	n.op("MOVD p+0(FP), R0")
	n.op("MOVD bytes+8(FP), R1")
	n.op("ADD R0, R1")
	n.op("AND $-64, R0")
	n.line("line:")
	n.op("PRFM (R0), PLDL1KEEP")
	n.op("ADD $64, R0")
	n.op("CMP R1, R0")
	n.op("BLO line")
	n.op("RET")
}

func vector(n int) string { return fmt.Sprintf("V%d.B16", n) }
