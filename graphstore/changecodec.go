package graphstore

import (
	"encoding/binary"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// The first byte of an event (docs/format/changes.md).
const (
	eventOfNode = 0
	eventOfRel  = 1
)

// A keyConstraint says which properties identify the entities of a label or type.
type keyConstraint struct {
	rel   bool
	token uint32
	keys  []graph.KeyID
}

// keyConstraints returns the key constraints of a schema, and its uniqueness constraints whose properties must all
// exist. Those with a name that is no token yet are left out, since no entity falls under them.
func (s *state) keyConstraints(defs *schema) (all []keyConstraint) {
	for _, d := range defs.constraints {
		if !defs.identifies(d) {
			continue
		}
		kind := labelToken
		if d.Relationship {
			kind = typeToken
		}
		token, known := s.tokens[kind].id(d.Label)
		c := keyConstraint{rel: d.Relationship, token: token}
		for _, name := range d.Properties {
			key, ok := s.tokens[keyToken].id(name)
			c.keys, known = append(c.keys, graph.KeyID(key)), known && ok
		}
		if known {
			all = append(all, c)
		}
	}
	return all
}

func (c *schema) identifies(d graph.Constraint) bool {
	switch d.Type {
	case graph.ConstraintNodeKey, graph.ConstraintRelKey:
		return true
	case graph.ConstraintUnique, graph.ConstraintRelUnique:
		return !slices.ContainsFunc(d.Properties, func(property string) bool {
			return !slices.ContainsFunc(c.constraints, func(o graph.Constraint) bool {
				exists := o.Type == graph.ConstraintNodeExists || o.Type == graph.ConstraintRelExists
				return exists && o.Relationship == d.Relationship && o.Label == d.Label && o.Properties[0] == property
			})
		})
	}
	return false
}

// eventEncoder encodes the changes of one delta.
type eventEncoder struct {
	*delta
	mode    CaptureMode
	keys    []keyConstraint
	scratch []byte
}

func (e *eventEncoder) append(dst []byte, c rowChange) []byte {
	kind, identity := byte(eventOfNode), c.before
	if c.rel {
		kind = eventOfRel
	}
	if identity == "" {
		identity = c.after
	}
	dst = binary.AppendUvarint(append(dst, kind), c.id)
	if e.mode == CaptureDiff && c.before != "" && c.after != "" {
		dst = e.appendDiff(e.appendDiff(dst, c.before, c.after), c.after, c.before)
	} else {
		dst = appendBytes(appendBytes(dst, c.before), c.after)
	}
	dst = e.appendKeys(dst, c.rel, identity)
	if !c.rel {
		return dst
	}
	nodes, ends := &e.after.nodes, identity.ends()
	if c.after == "" {
		nodes = &e.before.nodes
	}
	return e.appendEndpoint(e.appendEndpoint(dst, nodes, ends.Start), nodes, ends.End)
}

// appendDiff appends r without the properties that are the same in other.
func (e *eventEncoder) appendDiff(dst []byte, r, other row) []byte {
	e.scratch = append(e.scratch[:0], r.head()...)
	rest := other.props()
	for key, value := range r.properties {
		same := false
		for rest != "" { // both ascend
			otherKey, at := paged.Uvarint(rest, 0)
			if otherKey > uint64(key) {
				break
			}
			size, at := paged.Uvarint(rest, at)
			same, rest = otherKey == uint64(key) && rest[at:at+int(size)] == value, rest[at+int(size):]
		}
		if !same {
			e.scratch = appendBytes(binary.AppendUvarint(e.scratch, uint64(key)), value)
		}
	}
	return appendBytes(dst, e.scratch)
}

// head returns the row without its properties.
func (r row) head() row { return r[:len(r)-len(r.props())] }

func (e *eventEncoder) appendEndpoint(dst []byte, nodes *rowTable, id graph.NodeID) []byte {
	r := nodes.summary(uint64(id))
	for _, c := range e.keys {
		if !c.rel && r.hasLabel(graph.LabelID(c.token)) {
			if whole := nodes.having(uint64(id), c.keys); len(whole) > len(r) {
				r = whole
			}
		}
	}
	return e.appendKeys(appendBytes(dst, r.head()), false, r)
}

// appendKeys appends the values of each key that the entity has, and a zero.
func (e *eventEncoder) appendKeys(dst []byte, rel bool, r row) []byte {
	for _, c := range e.keys {
		switch {
		case c.rel != rel:
		case rel && uint32(r.ends().Type) != c.token, !rel && !r.hasLabel(graph.LabelID(c.token)):
		case slices.ContainsFunc(c.keys, func(k graph.KeyID) bool { return r.encoded(k) == "" }):
		default:
			dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(len(c.keys))), uint64(c.token))
			for _, k := range c.keys {
				dst = appendBytes(binary.AppendUvarint(dst, uint64(k)), r.encoded(k))
			}
		}
	}
	return append(dst, 0)
}

// decodeEvent decodes an event of this state or of an earlier one.
func (s *state) decodeEvent(b []byte) (*Change, error) {
	r := reader{b: b}
	whole := &struct {
		Change
		before, after EntityState
	}{}
	c := &whole.Change
	kind := r.byte()
	if c.Relationship, c.ID = kind == eventOfRel, r.uvarint(); kind > eventOfRel {
		r.unknown("kind of event", kind)
	}
	c.Before = s.decodeEntity(&r, c, &whole.before)
	c.After = s.decodeEntity(&r, c, &whole.after)
	c.Keys = s.decodeKeys(&r, c.Relationship)
	if c.Before == nil && c.After == nil {
		r.fail()
	}
	if c.Relationship {
		for _, end := range []*Endpoint{&c.Start, &c.End} {
			if node := r.section(); len(node.b) > 0 {
				end.Labels = s.decodeLabels(&node)
				r.adopt(node)
			}
			end.Keys = s.decodeKeys(&r, false)
		}
	}
	return c, r.err
}

// section returns a reader of the bytes that follow their length. Its error has to be adopted.
func (r *reader) section() reader { return reader{b: r.bytes()} }

func (r *reader) adopt(section reader) {
	if r.err == nil && section.err != nil {
		r.b, r.err = nil, section.err
	}
}

// decodeEntity reads a row into e, or returns nil for an empty one. The head of a relationship goes into c.
func (s *state) decodeEntity(r *reader, c *Change, e *EntityState) *EntityState {
	entity := r.section()
	if len(entity.b) == 0 {
		return nil
	}
	if c.Relationship {
		head := entity.section()
		c.Type = s.tokens[typeToken].name(uint32(head.uvarint()))
		c.Start.ID, c.End.ID = graph.NodeID(head.uvarint()), graph.NodeID(head.uvarint())
		entity.adopt(head)
	} else {
		e.Labels = s.decodeLabels(&entity)
	}
	n := 0
	for count := entity; len(count.b) > 0; n++ {
		count.uvarint()
		count.bytes()
	}
	e.Properties = s.decodeProperties(&entity, n)
	r.adopt(entity)
	return e
}

func (s *state) decodeLabels(r *reader) []string {
	head := r.section()
	labels := make([]string, head.count())
	for i := range labels {
		labels[i] = s.tokens[labelToken].name(uint32(head.uvarint()))
	}
	r.adopt(head)
	return labels
}

func (s *state) decodeProperties(r *reader, n int) *graph.Map {
	m := graph.NewMap(n)
	for range n {
		name, value := s.tokens[keyToken].name(uint32(r.uvarint())), r.section()
		m.Put(name, value.value(0))
		r.adopt(value)
	}
	return m
}

func (s *state) decodeKeys(r *reader, rel bool) (keys []EntityKey) {
	kind := labelToken
	if rel {
		kind = typeToken
	}
	for n := r.count(); n > 0; n = r.count() {
		label := s.tokens[kind].name(uint32(r.uvarint()))
		keys = append(keys, EntityKey{Label: label, Values: s.decodeProperties(r, n)})
	}
	return keys
}
