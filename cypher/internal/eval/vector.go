package eval

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// Vector computes an expression for all rows of a chunk. It must give what the
// expression gives row by row. One that fails may have computed more than the
// expression would, which another part of a condition keeps from being computed on
// that row, or computed it in another order: so its error tells nothing.
type Vector func(r *Run, c *Chunk, out *graph.Column) error

// Vector compiles e for chunks. row is e compiled for one row, which serves
// where e is not made of what is known here, and where that fails.
func (c *Compiler) Vector(e ast.Expr, row Expr) Vector {
	known := c.known(e)
	if known == nil {
		return RowByRow(row)
	}
	return func(r *Run, c *Chunk, out *graph.Column) error {
		if known(r, c, out) == nil {
			return nil
		}
		return RowByRow(row)(r, c, out)
	}
}

// Sure compiles e for chunks if it never fails, whatever the data; nil if it may.
func (c *Compiler) Sure(e ast.Expr) Vector {
	if ast.Any(e, c.mayFail) {
		return nil
	}
	return c.known(e)
}

func (c *Compiler) mayFail(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Call, *ast.LabelPredicate:
		return true
	case *ast.Property:
		v, ok := e.Subject.(*ast.Variable)
		return !ok || !IsEntity(c.Scope.Kinds[v.Name])
	case *ast.Binary:
		return arithmetic[e.Op]
	}
	return false
}

func RowByRow(row Expr) Vector {
	return func(r *Run, c *Chunk, out *graph.Column) error {
		out.Reset()
		var size made
		for i := range c.N {
			if err := r.Alive(); err != nil {
				return err
			}
			v, err := row(r, c.Row(i))
			if err != nil {
				return err
			}
			if err := size.append(out, v); err != nil {
				return err
			}
		}
		return nil
	}
}

// made counts the bytes of the values that were made for a column.
type made int64

// chunkBytes bounds what the values made for one column may take: they are not
// counted otherwise, and a row alone needs one of them.
const chunkBytes = 4 << 20

// append adds a value. It fails with errByRow when the column has become too large.
func (m *made) append(out *graph.Column, v graph.Value) error {
	out.Append(v)
	switch k := v.Kind(); {
	case k < graph.KindString:
		return nil
	case k == graph.KindString:
		*m += made(len(v.AsString()))
	default:
		*m += made(Payload(v))
	}
	if *m > chunkBytes {
		return ErrByRow
	}
	return nil
}

// known compiles variables, properties of entities, comparisons, arithmetic, tests
// for null, logic and functions over these. It gives nil for anything else.
func (c *Compiler) known(e ast.Expr) Vector {
	if len(c.Projected) > 0 {
		if slot, ok := c.Projected[e.At().Text(c.Source)]; ok {
			return VariableVector(slot)
		}
	}
	switch e := e.(type) {
	case *ast.Literal, *ast.Parameter:
		return constantVector(c.Expr(e))
	case *ast.Variable:
		slot, ok := c.Scope.Slots[e.Name]
		if !ok {
			return nil
		}
		return VariableVector(slot)
	case *ast.Property:
		return c.propertyVector(e)
	case *ast.IsNull:
		x := c.known(e.Operand)
		if x == nil {
			return nil
		}
		not := e.Not
		return func(r *Run, c *Chunk, out *graph.Column) error {
			a := GetColumn()
			defer PutColumn(a)
			if err := x(r, c, a); err != nil {
				return err
			}
			out.Reset()
			out.Kind = graph.KindBool
			for i := range c.N {
				out.Bits = append(out.Bits, Bit((a.KindAt(i) == graph.KindNull) != not))
			}
			return nil
		}
	case *ast.Comparison:
		return c.comparisonVector(e)
	case *ast.Unary:
		x := c.condition(e.Operand)
		if x == nil || e.Op != ast.OpNot {
			return nil
		}
		return func(r *Run, c *Chunk, out *graph.Column) error {
			a := GetColumn()
			defer PutColumn(a)
			if err := x(r, c, a); err != nil {
				return err
			}
			out.Reset()
			for i := range c.N {
				out.Append(fn.Not(a.At(i)))
			}
			return nil
		}
	case *ast.Binary:
		switch e.Op {
		case ast.OpStartsWith, ast.OpEndsWith, ast.OpContains:
			return c.textVector(e)
		case ast.OpIn:
			return c.inVector(e)
		}
		if arithmetic[e.Op] {
			return c.arithmeticVector(e)
		}
		return c.logicVector(e)
	case *ast.Case:
		return c.caseVector(e)
	case *ast.LabelPredicate:
		return c.labelVector(e)
	case *ast.Call:
		if steady(logical.FunctionName(e), e.Args) {
			return constantVector(c.Expr(e))
		}
		return c.callVector(e)
	}
	return nil
}

// condition compiles what gives a BOOLEAN or null whatever the data.
func (c *Compiler) condition(e ast.Expr) Vector {
	switch e := e.(type) {
	case *ast.IsNull, *ast.Comparison, *ast.LabelPredicate:
		return c.known(e)
	case *ast.Unary:
		if e.Op == ast.OpNot {
			return c.known(e)
		}
	case *ast.Binary:
		switch e.Op {
		case ast.OpAnd, ast.OpOr, ast.OpStartsWith, ast.OpEndsWith, ast.OpContains, ast.OpIn:
			return c.known(e)
		}
	}
	return nil
}

func constantVector(value Expr) Vector {
	return func(r *Run, c *Chunk, out *graph.Column) error {
		v, err := value(r, c.F)
		if err != nil {
			return err
		}
		out.Reset()
		out.Repeat(v, c.N)
		return nil
	}
}

func VariableVector(slot int) Vector {
	return func(_ *Run, c *Chunk, out *graph.Column) error {
		l := c.Lane(slot)
		switch {
		case l == nil:
			out.Reset()
			out.Repeat(c.F[slot], c.N)
		case l.Nodes != nil:
			graph.Fill(out, graph.KindNode, l.Nodes)
		case l.Values != nil:
			out.CopyFrom(l.Values)
		default:
			graph.Fill(out, graph.KindRel, l.Rels)
		}
		return nil
	}
}

// operand is one side of an operator: the same value in all rows, or a column.
type operand struct {
	many  Vector
	one   Expr
	slots []int // what it reads
}

// operandsMax bounds how deep operands lie within each other that are computed for many
// rows at once: each is compiled for single rows too, with all below it.
const operandsMax = 64

// operandOf compiles a side of an operator, ok=false where it is not known.
func (c *Compiler) operandOf(e ast.Expr) (o operand, ok bool) {
	c.operands++
	defer func() { c.operands-- }()
	if c.operands > operandsMax {
		return o, false
	}
	if o.many = c.known(e); o.many == nil {
		return o, false
	}
	o.one = c.Expr(e)
	for s := range c.Deps(e) {
		o.slots = append(o.slots, s)
	}
	if len(c.Projected) > 0 {
		ast.Any(e, func(x ast.Expr) bool {
			if s, ok := c.Projected[x.At().Text(c.Source)]; ok {
				o.slots = append(o.slots, s)
			}
			return false
		})
	}
	return o, true
}

// comparisonVector compiles a comparison of two operands. One that is the same
// in all rows of a chunk is computed once.
func (c *Compiler) comparisonVector(e *ast.Comparison) Vector {
	if len(e.Ops) == 2 && !c.Plan.Volatile(e.Operands[1]) { // a < b < c
		pair := func(i int) ast.Expr { return &ast.Comparison{Ops: e.Ops[i : i+1], Operands: e.Operands[i : i+2]} }
		if _, plain := e.Operands[1].(*ast.Property); plain {
			return c.logicVector(&ast.Binary{Op: ast.OpAnd, Left: pair(0), Right: pair(1)})
		}
	}
	if len(e.Ops) != 1 {
		return nil
	}
	op := e.Ops[0]
	left, ok := c.operandOf(e.Operands[0])
	right, known := c.operandOf(e.Operands[1])
	if !ok || !known {
		return nil
	}
	return func(r *Run, c *Chunk, out *graph.Column) error {
		for _, side := range []struct {
			same, varies *operand
			op           ast.Op
		}{{&left, &right, mirrored(op)}, {&right, &left, op}} {
			if c.varies(side.same.slots) {
				continue
			}
			v, err := side.same.one(r, c.F)
			if err != nil {
				return err
			}
			a := GetColumn()
			defer PutColumn(a)
			if err := side.varies.many(r, c, a); err != nil {
				return err
			}
			return r.compareFixed(side.op, a, v, out)
		}
		a, b := GetColumn(), GetColumn()
		defer PutColumn(a)
		defer PutColumn(b)
		if err := left.many(r, c, a); err != nil {
			return err
		}
		if err := right.many(r, c, b); err != nil {
			return err
		}
		out.Reset()
		for i := range c.N {
			v, err := r.compare(op, a.At(i), b.At(i))
			if err != nil {
				return err
			}
			out.Append(v)
		}
		return nil
	}
}

// varies tells whether one of the slots differs between the rows.
func (c *Chunk) varies(slots []int) bool {
	for _, s := range slots {
		if c.Lane(s) != nil {
			return true
		}
	}
	return false
}

// mirrored gives the operator for operands the other way round.
func mirrored(op ast.Op) ast.Op {
	switch op {
	case ast.OpLess:
		return ast.OpGreater
	case ast.OpLessEqual:
		return ast.OpGreaterEqual
	case ast.OpGreater:
		return ast.OpLess
	case ast.OpGreaterEqual:
		return ast.OpLessEqual
	}
	return op
}

// compareFixed compares every value of a column with v.
func (r *Run) compareFixed(op ast.Op, a *graph.Column, v graph.Value, out *graph.Column) error {
	out.Reset()
	if a.Boxed || a.Mixed || a.Kind != graph.KindInt || v.Kind() != graph.KindInt {
		for i := range a.Len() {
			x, err := r.compare(op, a.At(i), v)
			if err != nil {
				return err
			}
			out.Append(x)
		}
		return nil
	}
	out.Kind = graph.KindBool
	w := v.AsInt()
	switch op {
	case ast.OpEqual:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) == w))
		}
	case ast.OpNotEqual:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) != w))
		}
	case ast.OpLess:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) < w))
		}
	case ast.OpLessEqual:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) <= w))
		}
	case ast.OpGreater:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) > w))
		}
	default:
		for _, b := range a.Bits {
			out.Bits = append(out.Bits, Bit(int64(b) >= w))
		}
	}
	return nil
}

func Bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// textVector compiles STARTS WITH, ENDS WITH and CONTAINS.
func (c *Compiler) textVector(e *ast.Binary) Vector {
	left, right := c.known(e.Left), c.known(e.Right)
	if left == nil || right == nil {
		return nil
	}
	return pairwise(left, right, operations[e.Op])
}

// pairwise computes an operator of two vectors that never fails but when the
// statement is ended.
func pairwise(left, right Vector, op operation) Vector {
	return func(r *Run, c *Chunk, out *graph.Column) error {
		a, b := GetColumn(), GetColumn()
		defer PutColumn(a)
		defer PutColumn(b)
		if err := left(r, c, a); err != nil {
			return err
		}
		if err := right(r, c, b); err != nil {
			return err
		}
		out.Reset()
		_, err := r.Context.Interruptible(func() (graph.Value, error) {
			for i := range c.N {
				v, err := op(&r.Context, a.At(i), b.At(i))
				if err != nil {
					return graph.Null, err
				}
				out.Append(v)
			}
			return graph.Null, nil
		})
		return err
	}
}

// inVector compiles IN of a list that is written out.
func (c *Compiler) inVector(e *ast.Binary) Vector {
	left := c.known(e.Left)
	if left == nil {
		return nil
	}
	if _, ok := e.Right.(*ast.List); !ok || !WrittenOut(e.Right) {
		return c.inSharedVector(e, left)
	}
	return pairwise(left, constantVector(c.Expr(e.Right)), (*fn.Context).In)
}

// branchesMax is how many branches of a CASE are computed for all rows at once.
const branchesMax = 16

// caseVector compiles a CASE of conditions whose results never fail.
func (c *Compiler) caseVector(e *ast.Case) Vector {
	if e.Subject != nil {
		return nil
	}
	var whens, thens []Vector
	if len(e.Whens) > branchesMax {
		return nil
	}
	for _, w := range e.Whens {
		if len(w.Conditions) != 1 {
			return nil
		}
		when, then := c.condition(w.Conditions[0]), c.known(w.Then)
		if when == nil || then == nil {
			return nil
		}
		whens, thens = append(whens, when), append(thens, then)
	}
	otherwise := constantVector(Constant(graph.Null))
	if e.Else != nil {
		if otherwise = c.known(e.Else); otherwise == nil {
			return nil
		}
	}
	return func(r *Run, c *Chunk, out *graph.Column) error {
		chosen := make([]uint8, c.N) // one more than the branch; 0: none yet
		x := GetColumn()
		defer PutColumn(x)
		for b, when := range whens {
			if err := when(r, c, x); err != nil {
				return err
			}
			for i := range chosen {
				if chosen[i] == 0 && x.At(i).IsTrue() {
					chosen[i] = uint8(b + 1)
				}
			}
		}
		results := make([]*graph.Column, 1+len(thens))
		for b, then := range append([]Vector{otherwise}, thens...) {
			results[b] = GetColumn()
			defer PutColumn(results[b])
			if err := then(r, c, results[b]); err != nil {
				return err
			}
		}
		out.Reset()
		for i, b := range chosen {
			out.Append(results[b].At(i))
		}
		return nil
	}
}

func (c *Compiler) logicVector(e *ast.Binary) Vector {
	if e.Op != ast.OpAnd && e.Op != ast.OpOr {
		return nil
	}
	left, right := c.condition(e.Left), c.condition(e.Right)
	if left == nil || right == nil {
		return nil
	}
	join := fn.And
	if e.Op == ast.OpOr {
		join = fn.Or
	}
	return pairwise(left, right, func(_ *fn.Context, a, b graph.Value) (graph.Value, error) { return join(a, b), nil })
}
