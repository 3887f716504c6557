package apoc

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"graticule/cypher/fn"
	"graticule/graph"
)

// documentMapping says what becomes of the objects at a path, such as `Person:Reader{!id, name, @address}`.
type documentMapping struct {
	labels, ids []string
	inlined     []string // objects whose fields become properties
	kept        []string // nil: all fields
}

var mappingSyntax = regexp.MustCompile(`^(\w+(?:\s*:\s*\w+)*)\s*(?:\{([-*\w!@.,\s]+)\})?$`)

func parseMapping(text string) (m documentMapping, err error) {
	parts := mappingSyntax.FindStringSubmatch(text)
	if parts == nil {
		return m, failed("The provided pattern %s does not match the requirements", text)
	}
	m.labels = strings.Split(parts[1], ":")
	all := false
	for field := range strings.SplitSeq(cmp.Or(parts[2], "*"), ",") {
		field = strings.TrimSpace(field)
		name := strings.TrimLeft(field, "!@")
		if strings.HasPrefix(field, "!") {
			m.ids = append(m.ids, name)
		} else if strings.HasPrefix(field, "@") {
			m.inlined = append(m.inlined, name)
		}
		all, m.kept = all || field == "*", append(m.kept, name)
	}
	if all {
		m.kept = nil
	}
	return m, nil
}

// documentReader turns documents into nodes and relationships.
type documentReader struct {
	c                   *call
	config              *graph.Map
	idField, labelField string
	mappings            map[string]documentMapping // by path, such as $.albums

	found   entitySet
	virtual map[string]graph.Value // nodes by labels and ids, relationships by ends and type
}

func (c *call) readDocuments() (*documentReader, []graph.Value, error) {
	config := c.mapping("config")
	r := &documentReader{
		c: c, config: config, idField: textOption(config, "idField", "id"), labelField: textOption(config, "labelField", "type"),
		mappings: map[string]documentMapping{}, found: entitySet{c: c}, virtual: map[string]graph.Value{},
	}
	var err error
	for _, path := range mapOption(config, "mappings").Keys() {
		if r.mappings[path], err = parseMapping(javaText(option(mapOption(config, "mappings"), path))); err != nil {
			return nil, nil, err
		}
	}
	document := c.arg("json")
	if document.Kind() == graph.KindString {
		if document, err = decoded(graph.KindNull)(c.Functions(), []graph.Value{document, graph.Null, graph.Null}); err != nil {
			return nil, nil, err
		}
	}
	objects := listOf(document).AsList()
	return r, objects, allObjects(objects)
}

func allObjects(values []graph.Value) error {
	if slices.ContainsFunc(values, func(v graph.Value) bool { return v.Kind() != graph.KindMap }) {
		return illegal("a document is an object or a list of objects, and a list of objects holds nothing else")
	}
	return nil
}

func (r *documentReader) idFields(path string) []string {
	if ids := r.mappings[path].ids; ids != nil {
		return ids
	}
	return []string{r.idField}
}

// prepared returns an object with the fields that its mapping keeps, and a generated id if it needs one.
func (r *documentReader) prepared(object *graph.Map, path string) *graph.Map {
	kept := r.mappings[path].kept
	object = filteredMap(object, func(key string, _ graph.Value) bool {
		for other := range r.mappings {
			if strings.HasPrefix(other+".", path+"."+key+".") {
				return true
			}
		}
		return kept == nil || slices.Contains(kept, key)
	})
	return r.withID(object, path)
}

func (r *documentReader) withID(object *graph.Map, path string) *graph.Map {
	if id := r.idFields(path)[0]; truth(r.config, "generateId", true) && option(object, id).IsNull() {
		return with(object, id, graph.String(fn.UUIDText(fn.NewUUID())))
	}
	return object
}

// children returns the objects in a field that become nodes of their own.
func (r *documentReader) children(path, key string, v graph.Value) []graph.Value {
	inlined := v.Kind() == graph.KindMap && slices.Contains(r.mappings[path].inlined, key)
	if l := listOf(v).AsList(); !inlined && len(l) > 0 && l[0].Kind() == graph.KindMap {
		return l
	}
	return nil
}

// problems lists the objects at and below a path that lack an id or a label.
func (r *documentReader) problems(object *graph.Map, path string) (lines []string) {
	r.c.Functions().Work(object.Len())
	var lacks []string
	absent := func(key string) bool { return !slices.Contains(object.Keys(), key) }
	if slices.ContainsFunc(r.idFields(path), absent) {
		lacks = append(lacks, "`"+r.idField+"` as id-field name")
	}
	if r.mappings[path].labels == nil && absent(r.labelField) {
		lacks = append(lacks, "`"+r.labelField+"` as label-field name")
	}
	if lacks != nil && r.mappings[path].inlined == nil {
		lines = append(lines, "The object `"+r.excerpt(object)+"` must have "+strings.Join(lacks, " and "))
	}
	for i := range object.Len() {
		key, v := object.At(i)
		for _, child := range r.children(path, key, v) {
			lines = append(lines, r.problems(mapOr(child), path+"."+key)...)
		}
	}
	return lines
}

func (r *documentReader) excerpt(object *graph.Map) string {
	const length = 100
	w := jsonWriter{c: r.c.Functions()}
	_ = w.object(hashedMap(object)) // what was written is enough
	if text := []rune(string(w.out[:min(len(w.out), 4*length+4)])); len(text) > length {
		return string(text[:length]) + "...}"
	}
	return string(w.out)
}

func graphFromDocument(c *call) ([][]graph.Value, error) {
	r, objects, err := c.readDocuments()
	for i := 0; err == nil && i < len(objects); i++ {
		_, err = r.add(objects[i].AsMap(), "$")
	}
	if err != nil {
		return nil, err
	}
	return r.found.asGraph(graph.String("Graph"), graph.MapOf(nil)), nil
}

// add makes the node of an object, and those of the objects within it.
func (r *documentReader) add(object *graph.Map, path string) (graph.Value, error) {
	object = r.prepared(object, path)
	if !truth(r.config, "skipValidation", false) {
		if lines := r.problems(object, path); lines != nil {
			return graph.Null, failed("%s", strings.Join(lines, "\n"))
		}
	}
	properties := &graph.Map{}
	for i := range object.Len() {
		if key, v := object.At(i); r.children(path, key, v) == nil {
			putFlattened(properties, key, v)
		}
	}
	ids := filteredMap(properties, func(key string, _ graph.Value) bool { return slices.Contains(r.idFields(path), key) })
	node, err := r.node(r.labels(object, path), ids, properties)
	for i := 0; err == nil && i < object.Len(); i++ {
		key, v := object.At(i)
		children := r.children(path, key, v)
		err = allObjects(children)
		for j := 0; err == nil && j < len(children); j++ {
			var child graph.Value
			if child, err = r.add(children[j].AsMap(), path+"."+key); err == nil {
				err = r.link(node, textOption(mapOption(r.config, "relMapping"), key, strings.ToUpper(key)), child)
			}
		}
	}
	return node, cmp.Or(err, r.found.add(node))
}

func putFlattened(into *graph.Map, key string, v graph.Value) {
	if v.Kind() == graph.KindMap {
		for _, field := range v.AsMap().Keys() {
			putFlattened(into, key+"."+field, option(v.AsMap(), field))
		}
	} else if !v.IsNull() {
		into.Put(key, v)
	}
}

// labels are written in camel case: "record label" and RECORD_LABEL become RecordLabel.
func (r *documentReader) labels(object *graph.Map, path string) (labels []string) {
	names := r.mappings[path].labels
	if v := option(object, r.labelField); !v.IsNull() {
		names = append([]string{javaText(v)}, names...)
	}
	for _, name := range names {
		var label []rune
		for word := range strings.FieldsFuncSeq(strings.ToLower(name), func(c rune) bool { return c == '_' || c == ' ' }) {
			letters := []rune(word)
			label = append(append(label, unicode.ToTitle(letters[0])), letters[1:]...)
		}
		labels = append(labels, string(label))
	}
	return labels
}

// node finds the node that has the ids, or makes one, and sets its properties.
func (r *documentReader) node(names []string, ids, properties *graph.Map) (graph.Value, error) {
	if !truth(r.config, "write", false) {
		identity := key(r.c.Functions(), listValue(graph.Strings(slices.Sorted(slices.Values(names))), graph.MapOf(ids)))
		node, known := r.virtual[identity]
		if !known || len(names) == 0 || ids.Len() == 0 {
			node = virtualNode(names, &graph.Map{})
			r.virtual[identity] = node
		}
		node.AsNode().Properties = united(node.AsNode().Properties, properties).AsMap() // nobody else has it yet
		return node, r.c.Keep(int64(graph.MapOf(properties).Size()))
	}
	if err := checked(names...); err != nil {
		return graph.Null, err
	}
	const set = " SET n += $properties RETURN n"
	given := params("identProps", graph.MapOf(ids), "properties", graph.MapOf(properties))
	var found []graph.Value
	var err error
	for i := 0; err == nil && len(found) == 0 && ids.Len() > 0 && i < len(names); i++ {
		found, err = r.c.column("MATCH (n"+labels(names[i:i+1])+identity(ids)+") WITH n LIMIT 1"+set, given)
	}
	if err == nil && len(found) == 0 {
		found, err = r.c.column("CREATE (n"+labels(names)+")"+set, given)
	}
	if err != nil {
		return graph.Null, err
	}
	return found[0], nil
}

func (r *documentReader) link(parent graph.Value, typ string, child graph.Value) error {
	if parent.IsVirtual() {
		identity := key(r.c.Functions(), listValue(parent, graph.String(typ), child))
		if r.virtual[identity].IsNull() {
			r.virtual[identity] = virtualRel(parent, typ, &graph.Map{}, child)
		}
		return r.found.add(r.virtual[identity])
	}
	if err := checked(typ); err != nil {
		return err
	}
	return r.c.eachRow("WITH $a AS a, $b AS b MERGE (a)-[r:"+quote(typ)+"]->(b) RETURN r", params("a", parent, "b", child), r.found.addRow)
}

func validateDocument(c *call) ([][]graph.Value, error) {
	r, objects, err := c.readDocuments()
	if err != nil {
		return nil, err
	}
	messages, err := r.duplicates(objects)
	for i, object := range objects {
		if lines := r.problems(r.withID(object.AsMap(), "$"), "$"); lines != nil {
			messages[i] = append(messages[i], lines...)
		}
	}
	var rows []graph.Value
	for _, i := range slices.Sorted(maps.Keys(messages)) {
		rows = append(rows, graph.MapOf(params("index", graph.Int(int64(i)), "message", graph.String(strings.Join(messages[i], "\n")))))
	}
	return rowEach(rows, err)
}

// duplicates describes equal objects, by the index of the document that holds the first.
func (r *documentReader) duplicates(documents []graph.Value) (messages map[int][]string, err error) {
	type occurrences struct {
		object *graph.Map
		first  int
		others []string
	}
	var all []*occurrences
	byKey := map[string]*occurrences{}
	var visit func(index int, v graph.Value)
	visit = func(index int, v graph.Value) {
		if v.Kind() != graph.KindMap || err != nil {
			return
		}
		identity := key(r.c.Functions(), v)
		if o := byKey[identity]; o != nil {
			o.others = append(o.others, strconv.Itoa(index))
		} else {
			byKey[identity] = &occurrences{object: v.AsMap(), first: index}
			all, err = append(all, byKey[identity]), r.c.Keep(entityBytes+int64(len(identity)))
		}
		everyChild(v, false, func(child graph.Value) { visit(index, child) })
	}
	for i, document := range documents {
		visit(i, document)
	}
	messages = map[int][]string{}
	for _, o := range all {
		if o.others != nil {
			messages[o.first] = append(messages[o.first],
				"The object `"+r.excerpt(o.object)+"` has duplicate at lines ["+strings.Join(o.others, ",")+"]")
		}
	}
	return messages, err
}
