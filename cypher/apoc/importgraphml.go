package apoc

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"graticule/graph"
)

// graphMLElementMax limits one node or edge, in bytes.
const graphMLElementMax = 16 << 20

type graphMLDeclaration struct {
	ID          string  `xml:"id,attr"`
	For         string  `xml:"for,attr"`
	Name        string  `xml:"attr.name,attr"`
	Type        string  `xml:"attr.type,attr"`
	List        string  `xml:"attr.list,attr"`
	Description string  `xml:"desc"`
	Default     *string `xml:"default"`
}

type graphMLEntity struct {
	ID     string `xml:"id,attr"`
	Labels string `xml:"labels,attr"`
	Label  string `xml:"label,attr"`
	Source string `xml:"source,attr"`
	Target string `xml:"target,attr"`
	Data   []struct {
		Key    string    `xml:"key,attr"`
		Text   string    `xml:",chardata"`
		Markup *struct{} `xml:",any"` // of a drawing program
	} `xml:"data"`
	Nodes []*graphMLEntity `xml:"graph>node"`
	Edges []*graphMLEntity `xml:"graph>edge"`
}

// graphMLReader streams a document. encoding/xml expands no entities and fetches nothing.
type graphMLReader struct {
	*importer
	keys     map[[2]string]*graphMLDeclaration // by element and id
	defaults []*graphMLDeclaration
	early    []*graphMLEntity // edges that came before one of their nodes
	root     bool
}

func (im *importer) graphML() error {
	r := &graphMLReader{importer: im, keys: map[[2]string]*graphMLDeclaration{}}
	if err := im.open(im.c.arg("urlOrBinaryFile"), r.read); err != nil {
		return err
	}
	if !r.root {
		return errors.New("the input has no <graphml> element")
	}
	for _, e := range r.early {
		if err := r.addEdge(e, true); err != nil {
			return err
		}
	}
	return nil
}

func (r *graphMLReader) read(text io.Reader) error {
	charset, _ := charsetOf(r.config) // applied already
	text, err := xmlText(text, charset != nil)
	if err != nil {
		return err
	}
	meter := &attributeMeter{c: r.c.Functions(), in: text}
	limited := &io.LimitedReader{R: meter}
	d := xml.NewDecoder(limited)
	var open []int64 // for each enclosing element, the bytes of the start tags up to it, which the decoder keeps
	for {
		limited.N, meter.signs = graphMLElementMax, 0
		before := d.InputOffset()
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		switch t := token.(type) {
		case xml.StartElement:
			tagEnd := d.InputOffset()
			if err = r.element(d, &t); err == nil && !isGraphMLRecord(t.Name.Local) {
				open, err = opened(open, tagEnd-before)
			}
		case xml.EndElement:
			open = open[:len(open)-1]
		}
		if limited.N == 0 {
			err = fmt.Errorf("an element is larger than %d MiB", graphMLElementMax>>20)
		}
		if line, _ := d.InputPos(); err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
}

// isGraphMLRecord tells whether an element is read as a whole, with its end tag.
func isGraphMLRecord(name string) bool { return name == "key" || name == "node" || name == "edge" }

// opened adds a start tag of some bytes to the running totals of those that are open.
func opened(open []int64, bytes int64) ([]int64, error) {
	if len(open) > 0 {
		bytes += open[len(open)-1]
	}
	if len(open) == xmlDepthMax || bytes > graphMLElementMax {
		return nil, fmt.Errorf("elements are nested deeper than %d, or their start tags exceed %d MiB", xmlDepthMax, graphMLElementMax>>20)
	}
	return append(open, bytes), nil
}

func (r *graphMLReader) element(d *xml.Decoder, start *xml.StartElement) error {
	switch name := start.Name.Local; {
	case name == "graphml":
		r.root = true
	case !r.root:
		return fmt.Errorf("the document is <%s>, not <graphml>", name)
	case name == "hyperedge":
		return errors.New("hyperedges are not supported")
	case name == "key":
		key, at := &graphMLDeclaration{For: "all"}, d.InputOffset()
		err := d.DecodeElement(key, start)
		if r.keys[[2]string{key.For, key.ID}] = key; key.Default != nil {
			r.defaults = append(r.defaults, key)
		}
		return cmp.Or(err, r.c.Keep(256+d.InputOffset()-at+int64(len(key.ID)+len(key.Name))))
	case name == "node", name == "edge":
		e := &graphMLEntity{}
		if err := d.DecodeElement(e, start); err != nil {
			return err
		}
		if name == "node" {
			return r.addNode(e)
		}
		return r.addEdge(e, false)
	}
	return nil
}

func (r *graphMLReader) addNode(e *graphMLEntity) error {
	var nameKeys []string
	if truth(r.config, "readLabels", false) {
		nameKeys = []string{"labels", "labelV"}
	} else {
		e.Labels = ""
	}
	properties, names, err := r.data("node", e, e.Labels, nameKeys...)
	if err != nil {
		return err
	}
	if truth(r.config, "storeNodeIds", false) {
		properties.Put("id", graph.String(e.ID))
	}
	err = r.node(e.ID, strings.FieldsFunc(names, func(c rune) bool { return c == ':' }), properties)
	for i := 0; err == nil && i < len(e.Nodes); i++ {
		err = r.addNode(e.Nodes[i])
	}
	for i := 0; err == nil && i < len(e.Edges); i++ {
		err = r.addEdge(e.Edges[i], false)
	}
	return err
}

func (r *graphMLReader) addEdge(e *graphMLEntity, last bool) error {
	start, hasStart := r.ids[e.Source]
	end, hasEnd := r.ids[e.Target]
	if !hasStart || !hasEnd {
		if last {
			return fmt.Errorf("the edge from %q to %q refers to a node that is not in the file", e.Source, e.Target)
		}
		size := 256 + len(e.ID) + len(e.Source) + len(e.Target) + len(e.Label)
		for _, d := range e.Data {
			size += 64 + len(d.Text)
		}
		r.early = append(r.early, e)
		return r.c.Keep(int64(size))
	}
	properties, name, err := r.data("edge", e, e.Label, "label", "labelE")
	if err != nil {
		return err
	}
	return r.relationship(cmp.Or(name, textOption(r.config, "defaultRelationshipType", "RELATED")), start, end, properties)
}

// data gives the properties of an entity, and its labels or type: names, or else the value of one of nameKeys.
func (r *graphMLReader) data(element string, e *graphMLEntity, names string, nameKeys ...string) (*graph.Map, string, error) {
	properties := graph.NewMap(len(e.Data))
	var err error
	for _, key := range r.defaults {
		if key.For == element || key.For == "all" {
			err = cmp.Or(err, r.put(properties, key, *key.Default))
		}
	}
	for _, d := range e.Data {
		key := cmp.Or(r.keys[[2]string{element, d.Key}], r.keys[[2]string{"all", d.Key}], &graphMLDeclaration{ID: d.Key})
		renamed := strings.HasSuffix(key.ID, "_") // by an export, to keep a property apart from the labels
		if slices.Contains(nameKeys, cmp.Or(key.Name, key.ID)) && !renamed && (names == "" || names == d.Text) {
			names = d.Text
		} else if d.Markup == nil {
			err = cmp.Or(err, r.put(properties, key, d.Text))
		}
	}
	return properties, names, err
}

func (r *graphMLReader) put(properties *graph.Map, key *graphMLDeclaration, text string) (err error) {
	name, kind, v := cmp.Or(key.Name, key.ID), cmp.Or(key.List, key.Type, "string"), graph.String(text)
	if noted, ok := strings.CutPrefix(key.Description, cypherTypeNote); ok {
		kind = noted
	}
	switch trimmed := strings.TrimSpace(text); {
	case trimmed == "" && (kind != "string" || key.List != ""):
		return nil
	case key.List != "":
		v, err = r.parseJSON(text)
	case kind == "boolean" && trimmed == "1": // as XML Schema allows
		v = graph.True
	}
	if err == nil {
		v, err = r.typedAs(kind, v)
	}
	if err != nil {
		return fmt.Errorf("property %q: %.60q is no %s: %w", name, text, kind, err)
	}
	if kind == "byte" && v.Kind() == graph.KindList {
		b := make([]byte, len(v.AsList()))
		for i, e := range v.AsList() {
			b[i] = byte(e.AsInt())
		}
		v = graph.Bytes(b)
	}
	properties.Put(name, v)
	return nil
}
