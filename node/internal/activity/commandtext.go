package activity

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/graph"
)

// commandText returns an administration command and its parameters for the security log. command is nil for a
// query. Unlike the query log, which drops every literal near a password, it must say what was done to what.
func commandText(text string, command ast.Command, params *graph.Map) (shown, parameters string) {
	w := commandWriter{params: params}
	switch c := command.(type) {
	case *ast.CreateUser:
		w.write("CREATE", pick(c.OrReplace, "OR REPLACE"), "USER", w.name(c.Name), pick(c.IfNotExists, "IF NOT EXISTS"))
		return w.change(&c.UserChange), ""
	case *ast.AlterUser:
		w.write("ALTER USER", w.name(c.Name), pick(c.IfExists, "IF EXISTS"))
		return w.change(&c.UserChange), ""
	case *ast.SetOwnPassword:
		return "ALTER CURRENT USER SET PASSWORD FROM '******' TO '******'", ""
	case nil, *ast.Show, *ast.Terminate:
		return queryText(text, params)
	}
	return render(text, params, placesIn(text, command))
}

type commandWriter struct {
	words  []string
	params *graph.Map
}

func pick(condition bool, word string) string {
	if condition {
		return word
	}
	return ""
}

func (w *commandWriter) write(words ...string) {
	for _, word := range words {
		if word != "" {
			w.words = append(w.words, word)
		}
	}
}

func (w *commandWriter) name(t ast.Text) string {
	name := t.Value
	if v, _ := w.params.Get(t.Parameter); t.Parameter != "" && v.Kind() == graph.KindString {
		name = v.AsString()
	}
	return nameText(name)
}

func (w *commandWriter) value(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Literal:
		return literalText(shownValue(e.Value, asValue))
	case *ast.Parameter:
		v, _ := w.params.Get(e.Name)
		return literalText(shownValue(v, asValue))
	case *ast.List:
		var items []string
		for _, item := range e.Items {
			items = append(items, w.value(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	return "?"
}

// change completes a command about a user.
func (w *commandWriter) change(c *ast.UserChange) string {
	w.write(pick(c.RemoveHome, "REMOVE HOME DATABASE"), pick(c.RemoveAllAuth, "REMOVE ALL AUTH"))
	for _, providers := range c.RemoveAuth {
		w.write("REMOVE AUTH", w.value(providers))
	}
	if c.Password != nil {
		w.write("SET", pick(c.Encrypted, "ENCRYPTED"), "PASSWORD '******'")
	}
	if c.ChangeRequired != nil {
		w.write(pick(c.Password == nil, "SET PASSWORD"), "CHANGE", pick(!*c.ChangeRequired, "NOT"), "REQUIRED")
	}
	if c.Suspended != nil {
		w.write("SET STATUS", pick(*c.Suspended, "SUSPENDED"), pick(!*c.Suspended, "ACTIVE"))
	}
	if c.Home != nil {
		w.write("SET HOME DATABASE", w.name(*c.Home))
	}
	for _, link := range c.Links {
		w.write("SET AUTH", literalText(graph.String(link.Provider)), "{SET ID", w.value(link.ID)+"}")
	}
	return strings.Join(w.words, " ")
}
