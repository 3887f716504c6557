package apoc

import (
	"cmp"
	"encoding/xml"
	"strings"

	"graticule/cypher/fn"
)

const graphMLHead = xml.Header + `<graphml xmlns="http://graphml.graphdrawing.org/xmlns" ` +
	`xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" ` +
	`xsi:schemaLocation="http://graphml.graphdrawing.org/xmlns http://graphml.graphdrawing.org/xmlns/1.0/graphml.xsd">` + "\n"

// cypherTypeNote begins the description of a key whose type GraphML lacks. Other readers see a string.
const cypherTypeNote = "Cypher type: "

// graphMLKey is a property on nodes or on edges. One with values of several types has a key for each.
type graphMLKey struct{ element, name, kind string }

type graphMLWriter struct {
	*export
	dialect  string
	typed    bool
	ids      map[graphMLKey]string
	taken    map[string]bool
	nameKeys map[string]string // the key of labels and that of types, by element
	err      error
}

func (x *export) graphML(s *selection) error {
	w := &graphMLWriter{
		export: x, dialect: strings.ToLower(textOption(x.config, "format", "")), typed: truth(x.config, "useTypes", false),
		ids: map[graphMLKey]string{}, taken: map[string]bool{}, nameKeys: map[string]string{"node": "labels", "edge": "label"},
	}
	if w.dialect == "tinkerpop" {
		w.nameKeys = map[string]string{"node": "labelV", "edge": "labelE"}
	}
	x.print(graphMLHead)
	w.declare(graphMLKey{"node", w.nameKeys["node"], "string"})
	if w.dialect == "gephi" { // which shows the label of a node as its caption
		w.declare(graphMLKey{"all", "label", "string"})
	} else {
		w.declare(graphMLKey{"edge", w.nameKeys["edge"], "string"})
	}
	err := x.described(s.entities, func(e *exported) error {
		for i := range e.properties.Len() {
			if key := w.keyOf(e, i); w.ids[key] == "" {
				w.ids[key] = w.declare(key)
			}
		}
		return w.err
	})
	if err != nil {
		return err
	}
	x.print(`<graph id="G" edgedefault="directed">`, "\n")
	err = x.described(s.entities, w.entity)
	x.print("</graph>\n</graphml>\n")
	x.batchSize = -1
	return cmp.Or(err, x.result(true))
}

func graphMLElement(e *exported) string {
	if e.node {
		return "node"
	}
	return "edge"
}

func (w *graphMLWriter) keyOf(e *exported, property int) graphMLKey {
	name, v := e.properties.At(property)
	if !w.typed {
		return graphMLKey{graphMLElement(e), name, ""}
	}
	return graphMLKey{graphMLElement(e), name, headerType(v)}
}

func (w *graphMLWriter) declare(key graphMLKey) (id string) {
	for id = key.name; w.taken[id]; {
		id += "_"
	}
	w.taken[id] = true
	w.print(`<key id="`, w.escape(id), `" for="`, key.element, `" attr.name="`, w.escape(key.name), `"`)
	kind, list := strings.CutSuffix(key.kind, "[]")
	standard := kind
	if kind == "byte" {
		standard = "long"
	} else if kind != "boolean" && kind != "long" && kind != "double" {
		standard = "string"
	}
	if list {
		w.print(` attr.type="string" attr.list="`, standard, `"`)
	} else if w.typed {
		w.print(` attr.type="`, standard, `"`)
	}
	if w.typed && standard != kind {
		w.print("><desc>", cypherTypeNote, kind, "</desc></key>\n")
	} else {
		w.print("/>\n")
	}
	return id
}

func (w *graphMLWriter) entity(e *exported) error {
	element, names := graphMLElement(e), strings.Join(e.names, ":")
	if e.node && strings.Contains(strings.Join(e.names, ""), ":") {
		return failed("GraphML separates labels by colons and cannot hold %q: export to JSON or Cypher", e.names)
	}
	w.print("<", element, ` id="`, element[:1], idText(e.ref), `"`)
	if !e.node {
		w.print(` source="n`, idText(e.start), `" target="n`, idText(e.end), `"`)
	}
	if names != "" && w.dialect != "tinkerpop" {
		if e.node {
			names = ":" + names
		}
		w.print(" ", w.nameKeys[element], `="`, w.escape(names), `"`)
	}
	if w.print(">"); names != "" {
		w.data(w.nameKeys[element], names)
	}
	if e.node && w.dialect == "gephi" {
		caption := option(e.properties, append(texts(option(w.config, "caption")), "name", "title", "label", "id")...)
		if !caption.IsNull() {
			w.data("label", javaText(caption))
		}
	}
	for i := range e.properties.Len() {
		_, v := e.properties.At(i)
		text, err := w.cell(fn.BytesAsList(v))
		if err != nil {
			return err
		}
		w.data(w.ids[w.keyOf(e, i)], text)
	}
	w.print("</", element, ">\n")
	return cmp.Or(w.err, w.count(e.ref), w.drain())
}

func (w *graphMLWriter) data(key, text string) {
	w.print(`<data key="`, w.escape(key), `">`, w.escape(text), "</data>")
}

// escape sets w.err for a text that XML cannot hold, where the encoder would put in a replacement character.
func (w *graphMLWriter) escape(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder does not fail
	if strings.Count(b.String(), "\uFFFD") > strings.Count(text, "\uFFFD") {
		w.err = failed("XML cannot hold the control characters of %.60q: export to JSON or Cypher", text)
	}
	return b.String()
}
