package paged

import "slices"

// Tree is an ordered map of strings that knows the rank of every key: a counted B+tree whose leaves are pages. The
// zero value is an empty tree in memory. Copy a tree with Fork only.
type Tree struct {
	file  *File
	owner *owner
	root  *node
	bulk  *sorter // between BeginLoad and EndLoad
}

// A node is a branch or, without children, a leaf. Nodes are removed when empty and never merged.
type node struct {
	children []child
	bounds   []string // bounds[i] separates children i and i+1; shared between versions

	page   *page // nil if nothing is packed
	edits  []edit
	packed int // entries in page

	owner  *owner
	len    int
	deltas int // bytes of edits at and below this node
}

type child struct {
	node *node
	len  int
}

// A sibling is a node with the bound that separates it from the one before.
type sibling struct {
	bound string
	node  *node
}

type operation int

const (
	opSet operation = iota
	opDelete
	opPack
)

// NewTree returns an empty tree whose pages belong to f.
func NewTree(f *File) Tree { return Tree{file: f} }

// Fork returns an independent copy in constant time.
func (t *Tree) Fork() Tree {
	t.owner.revoke()
	return *t
}

// Len returns the number of keys.
func (t *Tree) Len() int {
	if t.root == nil {
		return 0
	}
	return t.root.len
}

// Set stores a value. The tree keeps both strings.
func (t *Tree) Set(key, value string) {
	if t.bulk != nil {
		t.bulk.add(key, value)
		return
	}
	t.apply(opSet, key, value)
	t.trim()
}

// Delete removes a key if it is there. The tree keeps the string.
func (t *Tree) Delete(key string) {
	t.apply(opDelete, key, "")
	t.trim()
}

// trim packs the leaves with the most edits until the deltas fit their allowance.
func (t *Tree) trim() {
	for t.root != nil && t.root.deltas > t.file.deltaMax() {
		n := t.root
		for n.children != nil {
			n = slices.MaxFunc(n.children, func(a, b child) int { return a.node.deltas - b.node.deltas }).node
		}
		t.apply(opPack, n.edits[0].key, "")
	}
}

func (t *Tree) apply(op operation, key, value string) {
	if !t.owner.valid() {
		t.owner = &owner{}
	}
	if t.root == nil {
		t.root = &node{owner: t.owner}
	}
	root, split := t.change(t.root, op, key, value)
	if split != nil {
		root = t.rootOf(split)
	}
	for len(root.children) == 1 {
		root = root.children[0].node
	}
	if t.root = root; root.len == 0 {
		t.root = nil
	}
}

// change applies an operation below n. It returns n's replacement: one node, which may be empty, or else several.
func (t *Tree) change(n *node, op operation, key, value string) (*node, []sibling) {
	editsMax := leafEditsMax
	if n.owner != t.owner {
		n, editsMax = t.copyOf(n), copiedEditsMax
	}
	if n.children == nil {
		if op != opPack {
			n.edit(op, key, value)
		}
		if n.len == 0 || op != opPack && len(n.edits) < editsMax {
			return n, nil
		}
		return single(t.repack(n))
	}
	i := n.childFor(key)
	n.len -= n.children[i].len
	n.deltas -= n.children[i].node.deltas
	c, split := t.change(n.children[i].node, op, key, value)
	if split == nil && c.len > 0 {
		n.children[i] = child{c, c.len}
		n.len += c.len
		n.deltas += c.deltas
		return n, nil
	}
	all := make([]sibling, len(n.children), len(n.children)+len(split))
	for j, c := range n.children {
		if all[j].node = c.node; j > 0 {
			all[j].bound = n.bounds[j-1]
		}
	}
	if split != nil {
		split[0].bound = all[i].bound
	}
	if all = slices.Replace(all, i, i+1, split...); len(all) == 0 {
		return &node{}, nil
	}
	return single(t.branches(all))
}

func single(nodes []sibling) (*node, []sibling) {
	if len(nodes) == 1 {
		return nodes[0].node, nil
	}
	return nil, nodes
}

func (t *Tree) copyOf(n *node) *node {
	c := *n
	if c.owner = t.owner; n.children != nil {
		c.children = slices.Clone(n.children)
	} else {
		c.edits = append(make([]edit, 0, len(n.edits)+1), n.edits...)
	}
	return &c
}

// branches builds the level above nodes.
func (t *Tree) branches(nodes []sibling) []sibling {
	var out []sibling
	for group := range slices.Chunk(nodes, evenSize(len(nodes), fanout)) {
		n := &node{owner: t.owner, children: make([]child, len(group)), bounds: make([]string, len(group)-1)}
		for i, s := range group {
			if n.children[i] = (child{s.node, s.node.len}); i > 0 {
				n.bounds[i-1] = s.bound
			}
			n.len += s.node.len
			n.deltas += s.node.deltas
		}
		out = append(out, sibling{group[0].bound, n})
	}
	return out
}

func (t *Tree) rootOf(nodes []sibling) *node {
	if len(nodes) == 0 {
		return nil
	}
	for len(nodes) > 1 {
		nodes = t.branches(nodes)
	}
	return nodes[0].node
}

func (n *node) childFor(key string) int {
	low, high := 0, len(n.bounds)
	for low < high {
		if mid := (low + high) / 2; n.bounds[mid] <= key {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// Get returns the value of a key.
func (t *Tree) Get(key string) (string, bool) {
	n := t.root
	if n == nil {
		return "", false
	}
	for n.children != nil {
		n = n.children[n.childFor(key)].node
	}
	if i, ok := n.findEdit(key); ok {
		return n.edits[i].value, n.edits[i].growth != deleted
	}
	v := n.view()
	i, ok := v.find(key)
	if !ok {
		return "", false
	}
	_, value := v.entry(i)
	return value, true
}
