package apoc

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"github.com/antchfx/xpath"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

var (
	xmlPseudoAttribute = regexp.MustCompile(`(version|encoding)\s*=\s*["']([^"']*)`)
	leadingWhitespace  = regexp.MustCompile(`[\r\n][ \t\r\n]*`)
)

// xmlImport plans the nodes and relationships of a document. Nodes are known by their index.
type xmlImport struct {
	c                   *call
	delimiter           *fn.Regex
	wordLabel, wordType string // wordType is "" unless words are linked
	charactersForTag    *graph.Map

	nodes, rels    []graph.Value // [label, properties] and [start, type, end]
	last, lastWord int
	offset         int64 // of the next word, in UTF-16 units
}

// xmlParent is a node whose children are being added.
type xmlParent struct{ node, lastChild int } // lastChild is 0, the document, before the first

func importXML(c *call) ([][]graph.Value, error) {
	config := c.mapping("config")
	im := &xmlImport{
		c: c, wordLabel: textOption(config, "label", "XmlCharacters"), charactersForTag: mapOption(config, "charactersForTag"),
	}
	if truth(config, "connectCharacters", false) || !option(config, "delimiter", "label", "relType").IsNull() {
		im.wordType = textOption(config, "relType", "NE")
	}
	var err error
	if im.delimiter, err = fn.CompileRegex(textOption(config, "delimiter", `\s`)); err != nil {
		return nil, illegal("`delimiter` is no regular expression: %v", err)
	}
	var document *xmlNode
	err = c.readInput(c.arg("urlOrBinary"), exec.Request{}, func(in io.Reader) (err error) {
		document, err = parseXML(c.Functions(), in)
		return err
	})
	if err != nil {
		return nil, inputFailure(err)
	}
	if err := cmp.Or(checked(im.wordLabel, textOption(config, "relType", "NE")), im.document(document)); err != nil {
		return nil, err
	}
	made, err := c.column("UNWIND $nodes AS n CREATE (x:$(n[0])) SET x = n[1] RETURN x", params("nodes", graph.List(im.nodes)))
	if err != nil {
		return nil, err
	}
	_, err = c.Query("UNWIND $rels AS r WITH $made[r[0]] AS a, r[1] AS type, $made[r[2]] AS b CREATE (a)-[:$(type)]->(b)",
		params("rels", graph.List(im.rels), "made", graph.List(made)))
	return [][]graph.Value{{made[0]}}, err
}

func (im *xmlImport) document(document *xmlNode) error {
	properties := params("_xmlEncoding", graph.String("UTF-8"))
	if source := im.c.arg("urlOrBinary"); source.Kind() == graph.KindString {
		properties.Put("url", source)
	}
	children := document.children
	if first := children[0]; first.kind == xpath.CommentNode && strings.EqualFold(first.name.Local, "xml") {
		children = children[1:]
		for _, m := range xmlPseudoAttribute.FindAllStringSubmatch(first.text, -1) {
			properties.Put("_xml"+strings.ToUpper(m[1][:1])+m[1][1:], graph.String(m[2]))
		}
	}
	im.nodes = []graph.Value{listValue(graph.String("XmlDocument"), graph.MapOf(properties))}
	return im.children(&xmlParent{}, children)
}

func (im *xmlImport) children(parent *xmlParent, children []*xmlNode) (err error) {
	var text strings.Builder // of adjacent texts and CDATA sections
	for i, n := range children {
		switch n.kind {
		case xpath.ElementNode:
			err = im.element(parent, n)
		case xpath.CommentNode:
			err = im.add(parent, "XmlProcessingInstruction", params("_piTarget", graph.String(n.name.Local), "_piData", graph.String(n.text)))
		default:
			if text.WriteString(n.text); i+1 == len(children) || children[i+1].kind != xpath.TextNode {
				err = im.words(parent, text.String())
				text.Reset()
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (im *xmlImport) element(parent *xmlParent, n *xmlNode) error {
	properties := params("_name", graph.String(n.name.Local))
	for _, a := range n.attributes {
		if a.name.Space != "xmlns" && a.qualifiedName() != "xmlns" {
			properties.Put(a.name.Local, graph.String(a.text))
		}
	}
	if err := im.add(parent, "XmlTag", properties); err != nil {
		return err
	}
	self := &xmlParent{node: im.last}
	err := im.children(self, n.children)
	if text := option(im.charactersForTag, n.name.Local); err == nil && !text.IsNull() {
		err = im.word(self, javaText(text))
	}
	if self.lastChild > 0 {
		im.link(self.lastChild, "LAST_CHILD_OF", self.node)
	}
	return err
}

// words adds the delimiters in a text, and what stands between them.
func (im *xmlImport) words(parent *xmlParent, text string) error {
	if truth(im.c.mapping("config"), "filterLeadingWhitespace", false) {
		text = leadingWhitespace.ReplaceAllString(text, "")
	}
	matches, err := im.delimiter.Find(text)
	at := 0
	for _, m := range append(matches, []int{len(text), len(text)}) {
		for _, word := range []string{text[at:m[0]], text[m[0]:m[1]]} {
			if err == nil && word != "" {
				err = im.word(parent, word)
			}
		}
		at = m[1]
	}
	return err
}

func (im *xmlImport) word(parent *xmlParent, text string) error {
	start := im.offset
	im.offset += int64(len(utf16s(nil, text)))
	err := im.add(parent, im.wordLabel,
		params("text", graph.String(text), "startIndex", graph.Int(start), "endIndex", graph.Int(im.offset-1)))
	if im.wordType != "" {
		im.link(im.lastWord, im.wordType, im.last)
		im.lastWord = im.last
	}
	return err
}

func (im *xmlImport) add(parent *xmlParent, label string, properties *graph.Map) error {
	node := len(im.nodes)
	im.nodes = append(im.nodes, listValue(graph.String(label), graph.MapOf(properties)))
	im.link(im.last, "NEXT", node)
	im.link(node, "IS_CHILD_OF", parent.node)
	if parent.lastChild == 0 {
		im.link(node, "FIRST_CHILD_OF", parent.node)
	} else {
		im.link(parent.lastChild, "NEXT_SIBLING", node)
	}
	parent.lastChild, im.last = node, node
	return im.c.Keep(2 * xmlNodeBytes)
}

func (im *xmlImport) link(start int, typ string, end int) {
	im.rels = append(im.rels, listValue(graph.Int(int64(start)), graph.String(typ), graph.Int(int64(end))))
}
