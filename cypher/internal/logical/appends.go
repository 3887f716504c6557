package logical

import (
	"slices"

	"graticule/cypher/ast"
)

// Appended returns the element of an item n.key = n.key + element or n.key = coalesce(n.key, …) + element, and else nil.
func Appended(item ast.SetItem) ast.Expr {
	sum, ok := item.Value.(*ast.Binary)
	if !ok || sum.Op != ast.OpAdd || item.Property == nil {
		return nil
	}
	list := sum.Left
	if call, ok := list.(*ast.Call); ok && FunctionName(call) == "coalesce" && len(call.Args) > 0 {
		list = call.Args[0]
	}
	read, reads := list.(*ast.Property)
	subject, named := item.Property.Subject.(*ast.Variable)
	if reads && named && IsVariable(read.Subject, subject.Name) && read.Key.Value == item.Property.Key.Value {
		return sum.Right
	}
	return nil
}

// appendsMax bounds the items of one clause that Appends looks at.
const appendsMax = 32

// Appends returns the targets of those items of SET or ON MATCH that append to a property which the clause does not
// read or write in any other way. Eager keeps all other operators that do apart from it, so nothing can tell when these
// items take effect until the clause has had its last row.
func (st *Statement) Appends(op *Update, before, after Scope) (targets []*ast.Property) {
	var items []ast.SetItem
	var with func(items []ast.SetItem) ast.Clause
	switch cl := op.Clause.(type) {
	case *ast.Set:
		items, with = cl.Items, func(items []ast.SetItem) ast.Clause { return &ast.Set{Items: items} }
	case *ast.Merge:
		rest := *cl
		rest.OnCreate = slices.Clone(cl.OnCreate)
		for k, item := range rest.OnCreate { // nothing has been appended to a new entity
			if item.Property == nil {
				continue
			}
			if v, ok := item.Property.Subject.(*ast.Variable); ok && !before.Has(v.Name) {
				rest.OnCreate[k] = readsOnly(item, item.Value)
			}
		}
		items, with = cl.OnMatch, func(items []ast.SetItem) ast.Clause { rest.OnMatch = items; return &rest }
	}
	for k, item := range items[:min(len(items), appendsMax)] {
		if element := Appended(item); element != nil {
			var key Access
			key.keys.add(item.Property.Key.Value)
			others := slices.Clone(items)
			others[k] = readsOnly(item, element)
			if e := st.EffectsOf(&Update{with(others)}, before, after); !key.Changes(e.Reads) && !key.Changes(e.Writes) {
				targets = append(targets, item.Property)
			}
		}
	}
	return targets
}

// readsOnly returns an item that reads a value, and writes it to a key that no statement can name.
func readsOnly(item ast.SetItem, value ast.Expr) ast.SetItem {
	return ast.SetItem{Property: &ast.Property{Subject: item.Property.Subject}, Value: value}
}
