package apoc

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// describingFunctions take values apart, or write them in another form.
func describingFunctions() []*fn.Function {
	return []*fn.Function{
		function("apoc.data.url(url :: STRING) :: MAP", "The parts of a URL; null if the text is none.", urlParts),
		function("apoc.diff.nodes(leftNode! :: NODE, rightNode! :: NODE) :: MAP",
			"The properties that only one node has, that both have, and that differ.", diffNodes),
		ofNulls("apoc.map.updateTree(tree! :: MAP, key :: STRING, data! :: LIST<LIST<ANY>>) :: MAP",
			"The tree with entries added to each map whose value for the key is listed as [value, entries].", updateTree),
		ofNulls("apoc.text.toCypher(value :: ANY, config! = {} :: MAP) :: STRING", "The value as Cypher; null if it has no literal.",
			func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				if text, ok := (cypherWriter{c, a[1].AsMap()}).value(a[0]); ok {
					return graph.String(text), nil
				}
				return graph.Null, nil
			}),
	}
}

func urlParts(_ *fn.Context, a []graph.Value) (graph.Value, error) {
	text := a[0].AsString()
	u, err := url.Parse(text)
	if err != nil || u.Scheme == "" || strings.ContainsAny(text, " \"<>\\^`{|}") {
		return graph.Null, nil
	}
	query, err := url.PathUnescape(u.RawQuery)
	if err != nil {
		return graph.Null, nil
	}
	optional := func(text string, present bool) graph.Value {
		if present {
			return graph.String(text)
		}
		return graph.Null
	}
	user, _ := url.PathUnescape(u.User.String()) // escaped just now
	host, port, file, hasQuery := strings.TrimSuffix(u.Host, ":"+u.Port()), graph.Null, u.Path, u.RawQuery != "" || u.ForceQuery
	if n, err := strconv.ParseInt(u.Port(), 10, 32); err == nil {
		port = graph.Int(n)
	}
	if hasQuery {
		file += "?" + query
	}
	return graph.MapOf(params("protocol", graph.String(text[:len(u.Scheme)]), "user", optional(user, u.User != nil),
		"host", optional(host, host != ""), "port", port, "path", graph.String(u.Path), "file", graph.String(file),
		"query", optional(query, hasQuery), "anchor", optional(u.Fragment, strings.Contains(text, "#")))), nil
}

func diffNodes(c *fn.Context, a []graph.Value) (graph.Value, error) {
	left, _ := c.Properties(a[0]) // never fails for a node
	right, _ := c.Properties(a[1])
	only := func(m, other *graph.Map) graph.Value {
		return graph.MapOf(filteredMap(m, func(key string, _ graph.Value) bool { return option(other, key).IsNull() }))
	}
	common, different := &graph.Map{}, &graph.Map{}
	for i := range left.Len() {
		key, x := left.At(i)
		if y := option(right, key); exactKey(c, x) == exactKey(c, y) {
			common.Put(key, x)
		} else if !y.IsNull() {
			different.Put(key, graph.MapOf(params("left", x, "right", y)))
		}
	}
	return graph.MapOf(params("leftOnly", only(left, right), "rightOnly", only(right, left),
		"inCommon", graph.MapOf(common), "different", graph.MapOf(different))), nil
}

func updateTree(c *fn.Context, a []graph.Value) (graph.Value, error) {
	updates := map[string]*graph.Map{}
	for _, v := range a[2].AsList() {
		pair := v.AsListOrNil()
		if len(pair) < 2 || pair[1].Kind() != graph.KindMap {
			return graph.Null, illegal("Wrong data list entry: %s", javaText(v))
		}
		updates[exactKey(c, pair[0])] = pair[1].AsMap()
	}
	var err error
	var size int64 // an update may hold what is updated in turn, without end
	var visit func(v graph.Value, depth int) graph.Value
	visit = func(v graph.Value, depth int) graph.Value {
		if err == nil && depth > jsonDepth {
			err = illegal("the updated tree is nested deeper than %d", jsonDepth)
		}
		if err != nil || v.Kind() != graph.KindMap {
			return v
		}
		m := united(v.AsMap(), updates[exactKey(c, option(v.AsMap(), textOr(a[1], "")))]).AsMap()
		size += int64(entityBytes + 48*m.Len())
		err = fits(c, size)
		out := graph.NewMap(m.Len())
		for i := range m.Len() {
			key, child := m.At(i)
			if list := slices.Clone(child.AsListOrNil()); len(list) > 0 {
				for j := range list {
					list[j] = visit(list[j], depth+1)
				}
				child, size = graph.List(list), size+int64(24*len(list))
			}
			out.Put(key, visit(child, depth+1))
		}
		return graph.MapOf(out)
	}
	tree := visit(a[0], 0)
	return tree, err
}

// cypherWriter is apoc.text.toCypher.
type cypherWriter struct {
	c      *fn.Context
	config *graph.Map
}

var cypherEscapes = strings.NewReplacer(`\`, `\\`, `'`, `\'`)

// wants applies skipValues, and keepValues, which concerns the values of the same sort.
func (w cypherWriter) wants(v graph.Value) bool {
	plain := func(x graph.Value) bool { return x.Kind() <= graph.KindString }
	same := func(x graph.Value) bool { return exactKey(w.c, x) == exactKey(w.c, v) }
	rival := func(x graph.Value) bool { return (x.Kind() == v.Kind() || plain(x) && plain(v)) && !same(x) }
	return !slices.ContainsFunc(option(w.config, "keepValues").AsListOrNil(), rival) &&
		!slices.ContainsFunc(option(w.config, "skipValues").AsListOrNil(), same)
}

func (w cypherWriter) value(v graph.Value) (text string, ok bool) {
	if w.c.Work(8); !w.wants(v) {
		return "", false
	}
	var parts []string
	switch v.Kind() {
	case graph.KindNull:
		return "null", true
	case graph.KindBool, graph.KindInt, graph.KindFloat:
		return javaText(v), true
	case graph.KindString:
		return "'" + cypherEscapes.Replace(v.AsString()) + "'", true
	case graph.KindList, graph.KindPath:
		for _, element := range listOf(v).AsList() {
			if text, ok := w.value(element); ok {
				parts = append(parts, text)
			}
		}
		return "[" + strings.Join(parts, ",") + "]", true
	case graph.KindMap:
		keep, skip := option(w.config, "keepKeys"), texts(option(w.config, "skipKeys"))
		for _, key := range sortedKeys(v.AsMap(), false) {
			text, ok := w.value(option(v.AsMap(), key))
			if ok && (keep.IsNull() || slices.Contains(texts(keep), key)) && !slices.Contains(skip, key) {
				parts = append(parts, cypherName(key)+":"+text)
			}
		}
		return "{" + strings.Join(parts, ",") + "}", true
	case graph.KindNode:
		return "(" + w.entity(v, "node", nodeLabels(w.c, v)) + ")", true
	case graph.KindRel:
		start, end := relEnds(w.c, v)
		return w.end(start, "start") + "-[" + w.entity(v, "relationship", []string{relType(w.c, v)}) + "]->" + w.end(end, "end"), true
	}
	return "", false
}

func (w cypherWriter) entity(v graph.Value, variable string, names []string) (text string) {
	if name := textOption(w.config, variable, ""); name != "" {
		text = cypherName(name)
	}
	for _, name := range names {
		text += ":" + cypherName(name)
	}
	properties, _ := w.c.Properties(v) // a deleted entity has none
	written, _ := w.value(graph.MapOf(properties))
	return text + " " + written
}

func (w cypherWriter) end(node graph.Value, variable string) string {
	if name := textOption(w.config, variable, ""); name != "" {
		return "(" + cypherName(name) + ")"
	}
	text, _ := w.value(node)
	return text
}

func cypherName(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	return quote(name)
}
