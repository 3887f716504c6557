package apoc

import (
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/status"
)

type body = func(c *fn.Context, a []graph.Value) (graph.Value, error)

// function makes a function from its signature, such as
// "apoc.x(a! :: STRING, b = 1 :: INTEGER) :: ANY". It fails for a null argument
// whose name has a ! behind it, and gives null for another one.
func function(signature, description string, eval body) *fn.Function {
	f := ofNulls(signature, description, func(c *fn.Context, a []graph.Value) (graph.Value, error) {
		if slices.ContainsFunc(a, graph.Value.IsNull) {
			return graph.Null, nil
		}
		return eval(c, a)
	})
	f.TakesNull = strings.Contains(signature, "!")
	return f
}

// ofNulls makes a function that is called with nulls too, but for arguments with
// a !. Those left out have their defaults, and all are of the types that the
// signature declares.
func ofNulls(signature, description string, eval body) *fn.Function {
	name, rest, _ := strings.Cut(signature, "(")
	signature = strings.ReplaceAll(signature, "!", "")
	inputs, _, _ := strings.Cut(rest, ") :: ")
	f := &fn.Function{Name: name, Signature: signature, Description: description, TakesNull: true}
	var types []*argument
	var defaults []graph.Value
	for _, in := range exec.Declarations(inputs) {
		declared, typ, _ := strings.Cut(in, " :: ")
		_, text, optional := strings.Cut(declared, " = ")
		if !optional {
			f.Min++
		}
		t := argumentOf(typ)
		t.name, t.needed = strings.CutSuffix(strings.Fields(declared)[0], "!")
		t.options = optionsOf(name, t.name)
		types, defaults = append(types, t), append(defaults, literal(text, typ))
	}
	f.Max = len(types)
	writes := strings.HasSuffix(signature, ") :: STRING")
	f.Eval = func(c *fn.Context, a []graph.Value) (graph.Value, error) {
		if len(a) < len(types) {
			a = slices.Concat(a, defaults[len(a):])
		}
		for i, t := range types {
			if t.needed && a[i].IsNull() {
				return graph.Null, refused(name, t.missing())
			}
			if t.options == nil && t.fits(c, a[i]) {
				continue
			}
			v, err := t.of(c, a[i])
			if err == nil {
				v, err = t.options.check(v)
			}
			if err != nil {
				return graph.Null, refused(name, err)
			}
			a = slices.Clone(a)
			a[i] = v
		}
		if writes {
			if err := roomToWrite(c, a); err != nil {
				return graph.Null, err
			}
		}
		v, err := eval(c, a)
		return v, refused(name, err)
	}
	return f
}

// roomToWrite fails when there is no room for a text of all that large arguments hold:
// it grows by copies, and may be written in escapes.
func roomToWrite(c *fn.Context, args []graph.Value) error {
	const large, copies = 1 << 20, 3
	size := uint64(0)
	for _, v := range args {
		size += v.Size()
	}
	if size < large {
		return nil
	}
	return fits(c, int64(size*copies))
}

// refused gives a failure of a function as clients see it, and any other error as it is.
func refused(name string, err error) error {
	if f, ok := err.(*failure); ok {
		return status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke function `%s`: Caused by: %s: %s", name, f.class, f.text)
	}
	return err
}

// missing is the error of a null where there must be a value.
func missing(what string) error {
	return &failure{"java.lang.NullPointerException", `"` + what + `" is null`}
}

// literal reads the default of an argument as a signature has it.
func literal(text, typ string) graph.Value {
	switch {
	case text == "null":
		return graph.Null
	case text == "[]":
		return graph.List(nil)
	case text == "{}":
		return graph.MapOf(&graph.Map{})
	case typ == "LIST<FLOAT>":
		list, _ := (&jsonReader{text: text}).value(0)
		return list
	case typ == "BOOLEAN":
		return graph.Bool(text == "true")
	case typ == "INTEGER":
		n, _ := strconv.ParseInt(text, 10, 64)
		return graph.Int(n)
	case typ == "FLOAT":
		f, _ := strconv.ParseFloat(text, 64)
		return graph.Float(f)
	}
	return graph.String(text)
}

// argument is the type of an argument.
type argument struct {
	word    string    // as messages name it
	kinds   uint64    // a bit for each kind of value that is taken as it is
	element *argument // of a list; nil when its elements may be anything
	name    string
	needed  bool // it must not be null
	options optionSpecs
}

// missing is the error of a null where there must be an argument.
func (t *argument) missing() error {
	if t.word == "Integer" || t.word == "Boolean" {
		return &failure{"java.lang.ClassCastException", t.name + " is null"}
	}
	return missing(t.name)
}

func argumentOf(typ string) *argument {
	if of, ok := strings.CutPrefix(typ, "LIST<"); ok {
		t := &argument{word: "List", kinds: 1 << graph.KindList}
		if of != "ANY>" {
			t.element = argumentOf(strings.TrimSuffix(of, ">"))
		}
		return t
	}
	switch typ {
	case "STRING":
		return &argument{word: "String", kinds: 1 << graph.KindString}
	case "BOOLEAN":
		return &argument{word: "Boolean", kinds: 1 << graph.KindBool}
	case "INTEGER":
		return &argument{word: "Integer", kinds: 1 << graph.KindInt}
	case "FLOAT":
		return &argument{word: "Float", kinds: 1 << graph.KindFloat}
	case "INTEGER | FLOAT":
		return &argument{word: "Number", kinds: 1<<graph.KindInt | 1<<graph.KindFloat}
	case "MAP":
		return &argument{word: "Map", kinds: 1 << graph.KindMap}
	case "NODE":
		return &argument{word: "Node", kinds: 1 << graph.KindNode}
	case "RELATIONSHIP":
		return &argument{word: "Relationship", kinds: 1 << graph.KindRel}
	case "PATH":
		return &argument{word: "Path", kinds: 1 << graph.KindPath}
	}
	return &argument{kinds: 1<<64 - 1}
}

// fits tells whether a value needs no conversion.
func (t *argument) fits(c *fn.Context, v graph.Value) bool {
	if (t.kinds|1<<graph.KindNull)&(1<<v.Kind()) == 0 {
		return false
	}
	if t.element == nil || v.IsNull() {
		return true
	}
	return !slices.ContainsFunc(v.AsList(), func(x graph.Value) bool {
		c.Work(1)
		return !t.element.fits(c, x)
	})
}

// of converts a value that does not fit: numbers to the other kind of them,
// entities to maps.
func (t *argument) of(c *fn.Context, v graph.Value) (graph.Value, error) {
	if t.fits(c, v) {
		return v, nil
	}
	kind := v.Kind()
	switch {
	case t.element != nil && kind == graph.KindList:
		out := make([]graph.Value, len(v.AsList()))
		for i, x := range v.AsList() {
			taken, err := t.element.of(c, x)
			if err != nil {
				return graph.Null, err
			}
			out[i] = taken
		}
		return graph.List(out), nil
	case t.word == "Integer" && kind == graph.KindFloat:
		return graph.Int(whole(v.AsFloat())), nil
	case t.word == "Float" && kind == graph.KindInt:
		return graph.Float(v.Number()), nil
	case t.word == "Map" && (kind == graph.KindNode || kind == graph.KindRel):
		m, err := c.Properties(v)
		return graph.MapOf(m), err
	}
	return graph.Null, fn.TypeError("Can't coerce `%s` to %s", fn.Inspect(v), t.word)
}

// ofText makes the body of a function of one text.
func ofText(f func(s string) string) body {
	return func(c *fn.Context, a []graph.Value) (graph.Value, error) {
		s := a[0].AsString()
		return c.Aside(len(s), func() (graph.Value, error) { return graph.String(f(s)), nil })
	}
}

// fits fails when a value of so many bytes cannot be made.
func fits(c *fn.Context, bytes int64) error {
	if c.Room == nil {
		return nil
	}
	return c.Room(bytes)
}

// textOr gives a text, otherwise when the value is none.
func textOr(v graph.Value, otherwise string) string {
	if v.Kind() == graph.KindString {
		return v.AsString()
	}
	return otherwise
}
