package paged

import "strings"

// Cursor reads a tree in ascending order. It starts before its first entry, and is valid until the tree changes.
type Cursor struct {
	root, leaf *node
	view       leafView
	rank       int // of the entry that Next moves to
	at, edit   int // next packed entry and next edit of leaf

	prefix, suffix, value string
}

// Seek returns a cursor before the first key that is at least key.
func (t *Tree) Seek(key string) (c Cursor) {
	n := t.root
	if c.root = n; n == nil {
		return c
	}
	for n.children != nil {
		i := n.childFor(key)
		for _, before := range n.children[:i] {
			c.rank += before.len
		}
		n = n.children[i].node
	}
	c.leaf, c.view = n, n.view()
	c.at, _ = c.view.find(key)
	c.edit, _ = n.findEdit(key)
	c.rank += c.at
	for i := range c.edit {
		c.rank += int(n.edits[i].growth)
	}
	return c
}

// SeekRank returns a cursor before the key that has rank smaller ones.
func (t *Tree) SeekRank(rank int) Cursor { return Cursor{root: t.root, rank: rank} }

// Rank returns the number of keys below key.
func (t *Tree) Rank(key string) int { return t.Seek(key).rank }

// At returns a copy of the key of a rank.
func (t *Tree) At(rank int) (string, bool) {
	if c := t.SeekRank(rank); rank >= 0 && c.Next() {
		return c.Key(), true
	}
	return "", false
}

// Ascend visits copies of the keys from one on, until visit returns false.
func (t *Tree) Ascend(from string, visit func(key string) bool) {
	c := t.Seek(from)
	for c.Next() {
		if !visit(c.Key()) {
			return
		}
	}
}

// descend finds the leaf and the position in it for c.rank.
func (c *Cursor) descend() {
	n, left := c.root, c.rank
	for n.children != nil {
		i := 0
		for ; left >= n.children[i].len; i++ {
			left -= n.children[i].len
		}
		n = n.children[i].node
	}
	c.leaf, c.view, c.at, c.edit = n, n.view(), left, 0
	// The entries before an edit number its at plus the growth so far; c.at is left minus that growth.
	for ; c.edit < len(n.edits) && int(n.edits[c.edit].at) < c.at; c.edit++ {
		c.at -= int(n.edits[c.edit].growth)
	}
}

// Next moves to the next entry and reports whether there is one.
func (c *Cursor) Next() bool {
	if c.root == nil || c.rank >= c.root.len {
		return false
	}
	for {
		switch {
		case c.leaf != nil && c.edit < len(c.leaf.edits) && int(c.leaf.edits[c.edit].at) == c.at:
			e := &c.leaf.edits[c.edit]
			if c.edit++; e.growth != inserted {
				c.at++
			}
			if e.growth == deleted {
				continue
			}
			c.prefix, c.suffix, c.value = "", e.key, e.value
		case c.at < c.view.len:
			c.prefix = c.view.prefix
			c.suffix, c.value = c.view.entry(c.at)
			c.at++
		default:
			c.descend()
			continue
		}
		c.rank++
		return true
	}
}

// Key returns a copy of the current key.
func (c *Cursor) Key() string {
	return String(append(append(make([]byte, 0, c.KeyLen()), c.prefix...), c.suffix...))
}

// KeyLen returns the length of the current key.
func (c *Cursor) KeyLen() int { return len(c.prefix) + len(c.suffix) }

// Value returns the current value.
func (c *Cursor) Value() string { return c.value }

// HasPrefix reports whether the current key begins with p.
func (c *Cursor) HasPrefix(p string) bool {
	n := min(len(p), len(c.prefix))
	return p[:n] == c.prefix[:n] && strings.HasPrefix(c.suffix, p[n:])
}

// Below reports whether the current key is less than key.
func (c *Cursor) Below(key string) bool {
	if rest, ok := strings.CutPrefix(key, c.prefix); ok {
		return c.suffix < rest
	}
	return c.prefix < key
}

// Uint64 returns the big-endian number that ends fromEnd bytes before the end of the current key.
func (c *Cursor) Uint64(fromEnd int) uint64 {
	end := len(c.suffix) - fromEnd
	switch {
	case end >= 8:
		return bigEndian(c.suffix[end-8:])
	case end >= 0 && len(c.prefix) >= 8 && len(c.suffix) >= 8:
		return bigEndian(c.prefix[len(c.prefix)-8:])<<(8*end) | bigEndian(c.suffix)>>(64-8*end)
	}
	var v uint64
	for i := end - 8; i < end; i++ {
		if i < 0 {
			v = v<<8 | uint64(c.prefix[len(c.prefix)+i])
		} else {
			v = v<<8 | uint64(c.suffix[i])
		}
	}
	return v
}
