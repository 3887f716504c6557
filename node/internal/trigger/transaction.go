package trigger

import (
	"errors"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/graph"
	"graticule/graphstore"
)

// Transaction is the work of one trigger after a commit, or its failure.
type Transaction struct {
	Database  *catalog.Database
	Bookmark  string // of the commit; "" in the rollback phase
	Statement *cypher.Prepared
	Metadata  *graph.Map

	trigger catalog.Trigger
	event   *Event
}

// Params returns the parameters of the statement.
func (t Transaction) Params() *graph.Map { return t.event.params(t.trigger) }

// Pack returns the event in a form from which Unpack makes the parameters on another server. The parameters themselves
// cannot travel: PackStream does not tell references from deleted entities. docs/format/proxy.md describes the form.
func (t Transaction) Pack() *graph.Map {
	e := t.event
	changes := make([]graph.Value, len(e.changes))
	for i, c := range e.changes {
		changes[i] = graph.List([]graph.Value{
			graph.Bool(c.Relationship), graph.Int(int64(c.ID)), packState(c.Before), packState(c.After),
			graph.String(c.Type), graph.Int(int64(c.Start.ID)), graph.Int(int64(c.End.ID)),
		})
	}
	m := graph.NewMap(7)
	m.Put("name", graph.String(t.trigger.Name))
	m.Put("phase", graph.String(t.trigger.Phase))
	m.Put("params", graph.Bytes(t.trigger.Params))
	m.Put("position", graph.Int(e.position))
	m.Put("time", graph.Int(e.time))
	m.Put("metadata", graph.MapOf(e.metadata))
	m.Put("changes", graph.List(changes))
	return m
}

func packState(s *graphstore.EntityState) graph.Value {
	if s == nil {
		return graph.Null
	}
	return graph.List([]graph.Value{graph.Strings(s.Labels), graph.MapOf(s.Properties)})
}

// Unpack returns the parameters of a trigger's statement from the result of Pack.
func Unpack(statement string, packed *graph.Map) (*graph.Map, error) {
	var u unpacker
	field := func(name string, kind graph.Kind) graph.Value {
		v, _ := packed.Get(name)
		u.expect(v, kind)
		return v
	}
	name, phase, own := field("name", graph.KindString), field("phase", graph.KindString), field("params", graph.KindBytes)
	position, time := field("position", graph.KindInt), field("time", graph.KindInt)
	metadata, e := field("metadata", graph.KindMap), &Event{}
	for _, c := range field("changes", graph.KindList).AsListOrNil() {
		e.changes = append(e.changes, u.change(c.AsListOrNil()))
	}
	if u.malformed {
		return nil, errors.New("the event of a trigger cannot be read")
	}
	e.position, e.time, e.metadata = position.AsInt(), time.AsInt(), metadata.AsMap()
	t := catalog.Trigger{Name: name.AsString(), Phase: phase.AsString(), Statement: statement, Params: own.AsBytes()}
	return e.params(t), nil
}

type unpacker struct{ malformed bool }

// expect reports whether all values so far had the kinds asked for.
func (u *unpacker) expect(v graph.Value, kind graph.Kind) bool {
	u.malformed = u.malformed || v.Kind() != kind
	return !u.malformed
}

func (u *unpacker) change(f []graph.Value) *graphstore.Change {
	u.malformed = u.malformed || len(f) != 7 || f[2].IsNull() && f[3].IsNull()
	if u.malformed || !u.expect(f[0], graph.KindBool) || !u.expect(f[1], graph.KindInt) || !u.expect(f[4], graph.KindString) ||
		!u.expect(f[5], graph.KindInt) || !u.expect(f[6], graph.KindInt) {
		return nil
	}
	c := &graphstore.Change{
		Relationship: f[0].IsTrue(), ID: uint64(f[1].AsInt()), Before: u.state(f[2]), After: u.state(f[3]), Type: f[4].AsString(),
	}
	c.Start.ID, c.End.ID = graph.NodeID(f[5].AsInt()), graph.NodeID(f[6].AsInt())
	return c
}

func (u *unpacker) state(v graph.Value) *graphstore.EntityState {
	if v.IsNull() {
		return nil
	}
	f := v.AsListOrNil()
	if u.malformed = u.malformed || len(f) != 2; u.malformed || !u.expect(f[0], graph.KindList) || !u.expect(f[1], graph.KindMap) {
		return nil
	}
	s := &graphstore.EntityState{Properties: f[1].AsMap()}
	for _, label := range f[0].AsList() {
		if u.expect(label, graph.KindString) {
			s.Labels = append(s.Labels, label.AsString())
		}
	}
	return s
}
