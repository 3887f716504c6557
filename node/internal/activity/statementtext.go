package activity

import (
	"regexp"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/internal/safeurl"
	"graticule/node/internal/redact"
)

// The security log shows a statement by its tokens, so comments and spaces take no room, and cuts each value by itself,
// so a long one hides no other. What is secret follows from the place of a value in the syntax tree.

const (
	valueMax = 4 << 10 // bytes of one string
	itemsMax = 1000    // of one list or map
)

// treatment says how the values at some place are shown. The strictest of a parameter's places applies.
type treatment uint8

const (
	asValue treatment = iota
	asURL
	asSecret
)

// place is a part of a statement whose values need a treatment.
type place struct {
	ast.Span
	treatment
}

// treatmentOf returns what the values under a key of a map or an option need.
func treatmentOf(key string) treatment {
	switch lower := strings.ToLower(key); {
	case strings.HasSuffix(lower, "uri"), strings.HasSuffix(lower, "url"):
		return asURL
	case redact.SecretKey(key), lower == "seedconfig":
		return asSecret
	}
	return asValue
}

// placesIn returns the places of a command that hold URLs and secrets. Names and the values of rules are neither.
func placesIn(text string, command ast.Command) (places []place) {
	var visit func(ast.Expr, treatment)
	visit = func(e ast.Expr, t treatment) {
		switch e := e.(type) {
		case nil:
		case *ast.Map:
			for i, key := range e.Keys {
				visit(e.Values[i], max(t, treatmentOf(key.Value)))
			}
		case *ast.Literal, *ast.Parameter:
			places = append(places, place{e.At(), t})
		case *ast.List:
			ast.Children(e, func(item ast.Expr) { visit(item, t) })
		default:
			if t != asValue { // the parts of a computed URL do not show what they are
				places = append(places, place{e.At(), asSecret})
			}
		}
	}
	alias := func(remote bool, properties ast.Expr) {
		if remote { // the tree does not keep its credentials
			places = append(places, place{ast.Span{End: len(text)}, asSecret})
		} else {
			visit(properties, asValue)
		}
	}
	switch c := command.(type) {
	case *ast.CreateDatabase:
		visit(c.Options, asValue)
	case *ast.AlterDatabase:
		for _, o := range c.Options {
			visit(o.Value, treatmentOf(o.Key))
		}
	case *ast.CreateAlias:
		alias(c.Remote, c.Properties)
	case *ast.AlterAlias:
		alias(c.Remote, c.Properties)
	}
	slices.SortFunc(places, func(a, b place) int { return a.Start - b.Start })
	return places
}

// render returns a statement that has been parsed, and the parameters that it uses. places are in order and disjoint.
func render(text string, params *graph.Map, places []place) (shown, parameters string) {
	lexemes, _ := parser.Lexemes(text) // it has been parsed
	var out strings.Builder
	var names []string
	used := map[string]treatment{}
	for i, l := range lexemes {
		for len(places) > 0 && places[0].End <= l.Start {
			places = places[1:]
		}
		t, word := asValue, l.Text(text)
		if len(places) > 0 && places[0].Start <= l.Start {
			t = places[0].treatment
		}
		switch {
		case l.Kind == parser.Parameter:
			if _, seen := used[l.Value]; !seen {
				names = append(names, l.Value)
			}
			used[l.Value] = max(used[l.Value], t)
		case l.Kind == parser.Quoted, l.Kind == parser.Number && t == asSecret:
			word = literalText(shownValue(graph.String(l.Value), t))
		}
		if i > 0 && l.Start > lexemes[i-1].End {
			out.WriteByte(' ')
		}
		out.WriteString(word)
	}
	values := graph.NewMap(0)
	for _, name := range names {
		if v, given := params.Get(name); given {
			values.Put(name, shownValue(v, used[name]))
		}
	}
	if values.Len() > 0 {
		parameters = fn.ToText(graph.MapOf(values))
	}
	return out.String(), parameters
}

// shownValue returns a value without its secrets and cut to the limits.
func shownValue(v graph.Value, t treatment) graph.Value {
	switch {
	case t == asSecret:
		return graph.String(safeurl.Mask)
	case v.Kind() == graph.KindString:
		text := v.AsString()
		if t == asURL {
			text = safeurl.Text(text)
		}
		return graph.String(cutAt(redact.URLs(text), valueMax))
	case v.Kind() == graph.KindMap:
		m := graph.NewMap(0)
		for i := range min(v.AsMap().Len(), itemsMax) {
			key, inner := v.AsMap().At(i)
			m.Put(cutAt(key, valueMax), shownValue(inner, max(t, treatmentOf(key))))
		}
		return graph.MapOf(m)
	case v.Kind() == graph.KindList:
		var items []graph.Value
		for i, item := range v.AsList() {
			if i == itemsMax {
				return graph.List(append(items, graph.String("…")))
			}
			items = append(items, shownValue(item, t))
		}
		return graph.List(items)
	case v.Size() > valueMax:
		return graph.String("…")
	}
	return v
}

func cutAt(text string, limit int) string {
	if len(text) > limit {
		return strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return text
}

// literalText writes a value as Cypher does, so that no text can pass for another part of the line.
func literalText(v graph.Value) string {
	var items []string
	switch v.Kind() {
	case graph.KindNull:
		return "null"
	case graph.KindString:
		return "'" + strings.ReplaceAll(strings.ReplaceAll(v.AsString(), `\`, `\\`), "'", `\'`) + "'"
	case graph.KindList:
		for _, item := range v.AsList() {
			items = append(items, literalText(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	case graph.KindMap:
		for i := range v.AsMap().Len() {
			key, inner := v.AsMap().At(i)
			items = append(items, nameText(key)+": "+literalText(inner))
		}
		return "{" + strings.Join(items, ", ") + "}"
	}
	return fn.ToText(v)
}

var plainName = regexp.MustCompile(`^\w+$`)

func nameText(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

// callText returns a call of an administrative procedure with the arguments that it got.
func callText(p *exec.Procedure, args []graph.Value, failed bool) string {
	for len(args) > 0 && args[len(args)-1].IsNull() {
		args = args[:len(args)-1]
	}
	texts, secret := make([]string, len(args)), false
	for i, v := range args {
		t, input := asValue, ""
		if i < len(p.Inputs) {
			input = p.Inputs[i]
		}
		switch isText := v.Kind() == graph.KindString; {
		case p.Name == "dbms.setConfigValue" && i == 1:
			if failed || !isText || redact.SecretKey(fn.ToText(args[0])) { // after a failure the name may be mistyped
				t = asSecret
			} else {
				v = graph.String(redact.Setting(v.AsString()))
			}
		case input == "statement" && isText:
			var shown string
			shown, secret = redact.Statement(parser.WithoutComments(v.AsString()), nil)
			v = graph.String(shown)
		case input == "config" && secret: // it has the statement's parameters
			t = asSecret
		}
		texts[i] = literalText(shownValue(v, t))
	}
	return p.Name + "(" + strings.Join(texts, ", ") + ")"
}

// queryText returns a query that calls administrative procedures. Where its values go is not known from its syntax, so
// it is shown as in the query log; callText has the arguments.
func queryText(text string, params *graph.Map) (shown, parameters string) {
	shown, secret := redact.Statement(parser.WithoutComments(text), params)
	if secret {
		return cutAt(shown, textMax), ""
	}
	shown, parameters = render(text, redact.Map(params), nil)
	return cutAt(shown, textMax), cutAt(parameters, textMax)
}
