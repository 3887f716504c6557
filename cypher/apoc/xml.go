package apoc

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/antchfx/xpath"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

const (
	xmlMax       = 64 << 20 // bytes of a document
	xmlDepthMax  = 1000
	xmlNodeBytes = 512 // is the memory of a node and of the map made of it, beside their texts
)

// xmlNode is a document, an element, an attribute, a text or a processing instruction. Comments are dropped.
type xmlNode struct {
	kind       xpath.NodeType // CommentNode stands for a processing instruction
	name       xml.Name       // Space is the prefix
	text       string
	parent     *xmlNode
	index      int // among the parent's children or attributes
	attributes []*xmlNode
	children   []*xmlNode
}

func (n *xmlNode) add(to *[]*xmlNode, child *xmlNode) *xmlNode {
	child.parent, child.index = n, len(*to)
	*to = append(*to, child)
	return child
}

func (n *xmlNode) qualifiedName() string {
	return strings.TrimPrefix(n.name.Space+":"+n.name.Local, ":")
}

func (n *xmlNode) root() *xmlNode {
	for _, child := range n.children {
		if child.kind == xpath.ElementNode {
			return child
		}
	}
	return nil
}

// attributeMeter keeps one tag within the memory of the transaction. A decoder builds all attributes before it returns
// the tag, so they are counted beforehand by their equals signs.
type attributeMeter struct {
	c     *fn.Context
	in    io.Reader
	signs int64 // since the caller last set it to 0
}

func (m *attributeMeter) Read(b []byte) (int, error) {
	const attributeBytes = 128
	if err := fits(m.c, m.signs*attributeBytes); err != nil {
		return 0, err
	}
	n, err := m.in.Read(b)
	m.signs += int64(bytes.Count(b[:n], []byte{'='}))
	return n, err
}

// parseXML reads a document. It has no DOCTYPE, so nothing is fetched and no entity is expanded.
func parseXML(c *fn.Context, in io.Reader) (*xmlNode, error) {
	in, err := xmlText(in, false)
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		return nil, &failure{"org.xml.sax.SAXParseException", syntax.Msg}
	} else if err != nil {
		return nil, err
	}
	meter := &attributeMeter{c: c, in: in}
	limited := &io.LimitedReader{R: meter, N: xmlMax + 1}
	d := xml.NewDecoder(limited)
	document := &xmlNode{kind: xpath.RootNode}
	b := xmlBuilder{at: document}
	for {
		meter.signs = 0
		token, err := d.RawToken()
		if err == nil {
			err = b.take(token)
		}
		var syntax *xml.SyntaxError
		switch {
		case limited.N == 0:
			return nil, failed("the XML document is larger than %d MiB", xmlMax>>20)
		case errors.Is(err, io.EOF) && b.at == document && document.root() != nil:
			return document, nil
		case errors.Is(err, io.EOF):
			return nil, malformedXML(d, "the document ends early")
		case errors.As(err, &syntax):
			return nil, malformedXML(d, syntax.Msg)
		case err != nil:
			return nil, err
		}
		if err := fits(c, b.nodes*xmlNodeBytes+3*d.InputOffset()); err != nil {
			return nil, err
		}
	}
}

func malformedXML(d *xml.Decoder, why string) error {
	line, column := d.InputPos()
	return &failure{"org.xml.sax.SAXParseException", fmt.Sprintf("%s (line %d, column %d)", why, line, column)}
}

// xmlBuilder makes a tree of raw tokens, which keep their prefixes but are not checked against each other.
type xmlBuilder struct {
	at    *xmlNode
	depth int
	nodes int64
}

func (b *xmlBuilder) take(token xml.Token) error {
	b.nodes++
	switch t := token.(type) {
	case xml.StartElement:
		if b.depth == 0 && b.at.root() != nil {
			return &xml.SyntaxError{Msg: "the document has a second root element"}
		}
		if b.depth++; b.depth > xmlDepthMax {
			return &xml.SyntaxError{Msg: fmt.Sprintf("elements are nested deeper than %d", xmlDepthMax)}
		}
		b.at = b.at.add(&b.at.children, &xmlNode{kind: xpath.ElementNode, name: t.Name})
		seen := map[xml.Name]bool{}
		for _, a := range t.Attr {
			if seen[a.Name] {
				return &xml.SyntaxError{Msg: fmt.Sprintf("<%s> has the attribute %s twice", t.Name.Local, a.Name.Local)}
			}
			seen[a.Name] = true
			b.at.add(&b.at.attributes, &xmlNode{kind: xpath.AttributeNode, name: a.Name, text: a.Value})
		}
		b.nodes += int64(len(t.Attr))
	case xml.EndElement:
		if b.depth == 0 || t.Name != b.at.name {
			return &xml.SyntaxError{Msg: fmt.Sprintf("</%s> does not close <%s>", t.Name.Local, b.at.name.Local)}
		}
		b.at, b.depth = b.at.parent, b.depth-1
	case xml.CharData:
		if b.depth > 0 {
			b.at.add(&b.at.children, &xmlNode{kind: xpath.TextNode, text: string(t)})
		} else if strings.TrimSpace(string(t)) != "" {
			return &xml.SyntaxError{Msg: "there is text outside the root element"}
		}
	case xml.ProcInst:
		b.at.add(&b.at.children, &xmlNode{kind: xpath.CommentNode, name: xml.Name{Local: t.Target}, text: string(t.Inst)})
	case xml.Directive:
		return failed("XML documents with a DOCTYPE are not allowed.")
	}
	return nil
}

// asMap returns a node as APOC does: _type, the attributes, and _text or _children. Texts between elements follow the
// children. In the simple form the children of <a> are in _a.
func (n *xmlNode) asMap(c *fn.Context, simple bool) graph.Value {
	c.Work(16)
	m := params("_type", graph.String(n.name.Local))
	for _, a := range n.attributes {
		m.Put(a.qualifiedName(), graph.String(a.text))
	}
	var children []graph.Value
	pieces := appendXMLText(nil, n.text)
	for _, child := range n.children {
		switch child.kind {
		case xpath.ElementNode:
			children = append(children, child.asMap(c, simple))
		case xpath.TextNode:
			pieces = appendXMLText(pieces, child.text)
		}
	}
	if last := len(pieces) - 1; last > 1 { // APOC pairs each text with the printed form of those before it
		before := strings.Repeat("[", last-1) + pieces[0] + ", " + strings.Join(pieces[1:last], "], ") + "]"
		pieces = []string{before, pieces[last]}
	}
	switch {
	case len(pieces) == 1:
		m.Put("_text", graph.String(pieces[0]))
	case len(pieces) > 1 && children == nil:
		m.Put("_text", graph.Strings(pieces))
	case len(pieces) > 1:
		children = append(children, graph.Strings(pieces).AsList()...)
	}
	if children != nil && simple {
		m.Put("_"+n.name.Local, graph.List(children))
	} else if children != nil {
		m.Put("_children", graph.List(children))
	}
	return graph.MapOf(m)
}

// appendXMLText appends the trimmed lines of a text as one, unless they are blank.
func appendXMLText(pieces []string, text string) []string {
	blank := func(r rune) bool { return r <= ' ' }
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
	for i := range lines {
		lines[i] = strings.TrimFunc(lines[i], blank)
	}
	if text = strings.TrimFunc(strings.Join(lines, " "), blank); text != "" {
		pieces = append(pieces, text)
	}
	return pieces
}

// selectXML returns the elements and attributes at an XPath.
func selectXML(c *fn.Context, in io.Reader, path string) ([]*xmlNode, error) {
	document, err := parseXML(c, in)
	if err != nil {
		return nil, err
	}
	return document.selected(c, cmp.Or(path, "/"))
}

// hiddenXMLError tells whether `failOnError: false` turns an error into an empty map.
func hiddenXMLError(config *graph.Map, err error) bool {
	_, ofInput := err.(*failure)
	return !truth(config, "failOnError", true) && (ofInput || unreadable(err))
}

const xmlArguments = "path = / :: STRING, config = {} :: MAP, simple = false :: BOOLEAN) :: "

func xmlProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		streaming("DEFAULT", "apoc.load.xml(urlOrBinary :: ANY, "+xmlArguments+"(value :: MAP)",
			"Reads XML from a file or an address: a map for each element at an XPath.", loadXML),
		procedure("WRITE", "apoc.import.xml(urlOrBinary :: ANY, config = {} :: MAP) :: (node :: NODE)",
			"Creates a node for each element and each word of an XML document, and returns that of the document.", importXML),
	}
}

func loadXML(c *call, emit func(graph.Value) error) error {
	var found []*xmlNode
	config := c.mapping("config")
	request := requestOf(mapOption(config, "headers"), graph.Null)
	err := inputFailure(c.readInput(c.arg("urlOrBinary"), request, func(in io.Reader) (err error) {
		found, err = selectXML(c.Functions(), in, c.text("path"))
		return err
	}))
	if hiddenXMLError(config, err) {
		return emit(graph.MapOf(nil))
	}
	for i := 0; err == nil && i < len(found); i++ {
		err = emit(found[i].asMap(c.Functions(), c.arg("simple").IsTrue()))
	}
	return err
}

func xmlFunctions() []*fn.Function {
	return []*fn.Function{
		ofNulls("apoc.xml.parse(data! :: STRING, "+xmlArguments+"MAP", "The first element at an XPath in a text, as a map.",
			func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				text := strings.TrimPrefix(a[0].AsString(), "\uFEFF")
				found, err := selectXML(c, strings.NewReader(text), textOr(a[1], ""))
				if err = inputFailure(err); hiddenXMLError(mapOr(a[2]), err) {
					return graph.MapOf(nil), nil
				}
				if len(found) == 0 {
					return graph.Null, err
				}
				return found[0].asMap(c, a[3].IsTrue()), nil
			}),
	}
}
