package activity

import (
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/node/internal/redact"
)

// commandText returns an administration command and its parameters for the security log. Unlike the query log, which
// drops every literal near a password, it must name the user and the role.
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
	}
	shown, secret := redact.Statement(text)
	used := graph.NewMap(0)
	for i := range params.Len() {
		if key, v := params.At(i); strings.Contains(text, "$"+key) || strings.Contains(text, "$`"+key) {
			used.Put(key, v)
		}
	}
	switch command.(type) {
	case *ast.DropUser, *ast.RenameUser, *ast.CreateRole, *ast.DropRole, *ast.RenameRole, *ast.GrantRoles, *ast.GrantPrivilege:
		if used.Len() > 0 { // they are all names
			parameters = fn.ToText(graph.MapOf(used))
		}
	default:
		if used.Len() > 0 && !secret {
			parameters = mapText(used)
		}
	}
	return shown, parameters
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
	if name != "" && strings.Trim(strings.ToLower(name), "abcdefghijklmnopqrstuvwxyz0123456789_") == "" {
		return name
	}
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

func (w *commandWriter) value(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Literal:
		return fn.Literal(e.Value)
	case *ast.Parameter:
		v, _ := w.params.Get(e.Name)
		return fn.Literal(v)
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
		w.write("SET AUTH", fn.Literal(graph.String(link.Provider)), "{SET ID", w.value(link.ID)+"}")
	}
	return strings.Join(w.words, " ")
}
