package exec

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// The store reads and writes a list as a whole, so SET n.log = n.log + x over many rows of one entity would take time
// and a changeset of quadratic size. Where nothing else can see the property meanwhile (logical.Appends), a long list is
// extended in memory, and written once after the last row.

// longList is the length from which on a list is extended in memory.
const longList = 32

// appender is an item of SET that appends.
type appender struct {
	key     string
	element eval.Expr
}

// appendedLists are the long lists of an appender, while its operator runs.
type appendedLists struct {
	entities []graph.Value                 // in the order in which they came
	lists    map[graph.Value][]graph.Value // empty where the store is up to date
}

// assignment computes the value of an item of SET for an entity. done tells that it has taken effect already.
type assignment func(r *eval.Run, f eval.Frame, entity graph.Value) (v graph.Value, done bool, err error)

// assignment compiles the value of an item.
func (c *compiler) assignment(item ast.SetItem) assignment {
	value, a := c.Expr(item.Value), c.appenders[item.Property]
	if a != nil {
		a.element = c.Expr(logical.Appended(item))
	}
	return func(r *eval.Run, f eval.Frame, entity graph.Value) (v graph.Value, done bool, err error) {
		stored := a != nil && !entity.IsVirtual() && (entity.Kind() == graph.KindNode || entity.Kind() == graph.KindRel)
		if stored {
			entity = eval.Reference(entity)
			if done, err = a.extend(r, f, entity); done || err != nil {
				return graph.Null, done, err
			}
		}
		if v, err = value(r, f); stored && len(v.AsListOrNil()) >= longList {
			a.note(r, entity)
		}
		return v, false, err
	}
}

// note remembers that an entity has a long list.
func (a *appender) note(r *eval.Run, entity graph.Value) {
	l := executionOf(r).appended[a]
	if l == nil {
		l = &appendedLists{lists: map[graph.Value][]graph.Value{}}
		put(&executionOf(r).appended, a, l)
	}
	if _, known := l.lists[entity]; !known {
		l.entities, l.lists[entity] = append(l.entities, entity), nil
	}
}

// extend appends in memory, if the entity has a long list of the element's type. If not, the store is up to date.
func (a *appender) extend(r *eval.Run, f eval.Frame, entity graph.Value) (done bool, err error) {
	l := executionOf(r).appended[a]
	if l == nil {
		return false, nil
	}
	list, known := l.lists[entity]
	if !known {
		return false, nil
	}
	if list == nil {
		stored, err := r.Property(entity, a.key)
		if list = slices.Clip(stored.AsListOrNil()); err != nil || len(list) == 0 {
			return false, err
		}
	}
	v, err := a.element(r, f)
	if err != nil {
		return false, err
	}
	more, kind := []graph.Value{v}, list[0].Kind()
	if v.Kind() == graph.KindList {
		more = v.AsList()
	}
	if kind == graph.KindPoint || slices.ContainsFunc(more, func(x graph.Value) bool { return x.Kind() != kind }) {
		return false, a.write(r, l, entity) // the usual way converts or refuses it
	}
	l.lists[entity] = append(list, more...)
	executionOf(r).counters.PropertiesSet++
	return true, r.Keep(eval.ValueSize(v) + eval.GrownBytes)
}

// write gives the store what was appended for an entity.
func (a *appender) write(r *eval.Run, l *appendedLists, entity graph.Value) error {
	list := l.lists[entity]
	if l.lists[entity] = nil; list == nil {
		return nil
	}
	defer func(counted int64) { executionOf(r).counters.PropertiesSet = counted }(executionOf(r).counters.PropertiesSet)
	return setProperty(r, entity, a.key, graph.List(list))
}

// appending compiles an update, whose stage then writes the lists that its items have extended.
func (c *compiler) appending(ch *chain, op *logical.Update, before, after logical.Scope) {
	var appenders []*appender
	if !c.stepwise {
		for _, target := range c.Plan.Appends(op, before, after) {
			appenders = append(appenders, &appender{key: target.Key.Value})
			put(&c.appenders, target, appenders[len(appenders)-1])
		}
	}
	if c.update(ch, op.Clause); appenders == nil {
		return
	}
	st := &ch.stages[len(ch.stages)-1]
	update := st.build
	st.build = func(r *eval.Run, next eval.Sink, enough *eval.Enough) eval.Sink {
		for _, a := range appenders { // of an attempt that has failed
			delete(executionOf(r).appended, a)
		}
		return &appendSink{update(r, next, enough), r, appenders}
	}
}

type appendSink struct {
	eval.Sink
	r         *eval.Run
	appenders []*appender
}

func (s *appendSink) Done() error {
	for _, a := range s.appenders {
		l := executionOf(s.r).appended[a]
		for i := 0; l != nil && i < len(l.entities); i++ {
			if err := a.write(s.r, l, l.entities[i]); err != nil {
				return err
			}
		}
		delete(executionOf(s.r).appended, a)
	}
	return s.Sink.Done()
}
