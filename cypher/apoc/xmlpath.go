package apoc

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/antchfx/xpath"

	"graticule/cypher/fn"
	"graticule/graph"
)

var (
	xpathLiteral = regexp.MustCompile(`"[^"]*"|'[^']*'`)
	// The library also has these functions of XPath 2.0. Nested, they make texts of exponential size.
	xpathGrowing = regexp.MustCompile(`(replace|string-join)[\s\p{Z}\v\x{85}]*\(`)
)

// selected evaluates an XPath 1.0 expression on a document, and returns its elements and attributes in document order.
func (n *xmlNode) selected(c *fn.Context, path string) (found []*xmlNode, err error) {
	invalid := func(why any) error {
		return &failure{"javax.xml.xpath.XPathExpressionException", fmt.Sprintf("%.100s: %v", path, why)}
	}
	if len(path) > pathMax {
		return nil, invalid(fmt.Sprintf("it has more than %d bytes", pathMax))
	}
	code := xpathLiteral.ReplaceAllString(path, "''")
	if m := xpathGrowing.FindStringSubmatch(code); m != nil {
		return nil, invalid(m[1] + "() is no function of XPath 1.0")
	}
	if strings.Contains(code, "concat") { // each argument may be the text of the whole document
		var text int64
		n.walk(func(x *xmlNode) { text += int64(len(x.text)) })
		if err := fits(c, 2*text*int64(1+strings.Count(code, ","))); err != nil {
			return nil, err
		}
	}
	defer func() { // the library panics on operands of the wrong type
		if why := recover(); why != nil {
			found, err = nil, invalid(why)
		}
	}()
	expression, err := xpath.Compile(path)
	if err != nil {
		return nil, invalid(err)
	}
	selected := map[*xmlNode]bool{}
	_, err = c.Interruptible(func() (graph.Value, error) {
		nodes, ok := expression.Evaluate(&xmlCursor{c, n, n}).(*xpath.NodeIterator)
		if !ok {
			return graph.Null, invalid("it selects no nodes")
		}
		for nodes.MoveNext() {
			selected[nodes.Current().(*xmlCursor).at] = true
		}
		return graph.Null, nil
	})
	if err != nil {
		return nil, err
	}
	if selected[n] {
		selected[n.root()] = true
	}
	n.walk(func(x *xmlNode) {
		if selected[x] && (x.kind == xpath.ElementNode || x.kind == xpath.AttributeNode) {
			found = append(found, x)
		}
	})
	return found, nil
}

func (n *xmlNode) walk(visit func(*xmlNode)) {
	visit(n)
	for _, child := range slices.Concat(n.attributes, n.children) {
		child.walk(visit)
	}
}

// xmlCursor is an xpath.NodeNavigator. Each move counts as work, so that a slow expression ends with its statement.
type xmlCursor struct {
	c            *fn.Context
	document, at *xmlNode
}

func (x *xmlCursor) NodeType() xpath.NodeType { return x.at.kind }
func (x *xmlCursor) LocalName() string        { return x.at.name.Local }
func (x *xmlCursor) Prefix() string           { return x.at.name.Space }
func (x *xmlCursor) MoveToRoot()              { x.at = x.document }
func (x *xmlCursor) MoveToChild() bool        { return x.move(x.at.children, 0) }
func (x *xmlCursor) MoveToFirst() bool        { return x.at.index > 0 && x.move(x.siblings(), 0) }
func (x *xmlCursor) MoveToNext() bool         { return x.move(x.siblings(), x.at.index+1) }
func (x *xmlCursor) MoveToPrevious() bool     { return x.move(x.siblings(), x.at.index-1) }

func (x *xmlCursor) Copy() xpath.NodeNavigator {
	other := *x
	return &other
}

func (x *xmlCursor) MoveTo(other xpath.NodeNavigator) bool {
	x.at = other.(*xmlCursor).at
	return true
}

func (x *xmlCursor) MoveToParent() bool {
	return x.at.parent != nil && x.move([]*xmlNode{x.at.parent}, 0)
}

func (x *xmlCursor) MoveToNextAttribute() bool {
	if x.at.kind == xpath.AttributeNode {
		return x.move(x.at.parent.attributes, x.at.index+1)
	}
	return x.move(x.at.attributes, 0)
}

// NamespaceURL serves namespace-uri().
func (x *xmlCursor) NamespaceURL() string {
	declaration := strings.TrimSuffix("xmlns:"+x.at.name.Space, ":")
	for n := x.at; n != nil && (x.at.kind == xpath.ElementNode || x.at.name.Space != ""); n = n.parent {
		for _, a := range n.attributes {
			if x.c.Work(4); a.qualifiedName() == declaration {
				return a.text
			}
		}
	}
	return ""
}

func (x *xmlCursor) Value() string {
	if len(x.at.children) == 0 {
		return x.at.text
	}
	var b strings.Builder
	x.at.walk(func(n *xmlNode) {
		if x.c.Work(4 + len(n.text)/8); n.kind == xpath.TextNode {
			b.WriteString(n.text)
		}
	})
	return b.String()
}

func (x *xmlCursor) siblings() []*xmlNode {
	if x.at.parent == nil || x.at.kind == xpath.AttributeNode {
		return nil
	}
	return x.at.parent.children
}

func (x *xmlCursor) move(among []*xmlNode, index int) bool {
	if x.c.Work(8); index < 0 || index >= len(among) {
		return false
	}
	x.at = among[index]
	return true
}
