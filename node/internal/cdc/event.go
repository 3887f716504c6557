package cdc

import (
	"cmp"
	"slices"

	"graticule/graph"
	"graticule/graphstore"
)

func operationOf(c *graphstore.Change) string {
	switch {
	case c.Before == nil:
		return "c"
	case c.After == nil:
		return "d"
	}
	return "u"
}

func (d Database) elementID(relationship bool, id uint64) string {
	if relationship {
		return graph.ElementID("5", d.ID, id)
	}
	return graph.ElementID("4", d.ID, id)
}

// event returns the column of that name.
func (d Database) event(c *graphstore.Change, mode graphstore.CaptureMode) graph.Value {
	m := graph.NewMap(8)
	m.Put("elementId", graph.String(d.elementID(c.Relationship, c.ID)))
	m.Put("operation", graph.String(operationOf(c)))
	if c.Relationship {
		keys := make([]graph.Value, len(c.Keys))
		for i, k := range c.Keys {
			keys[i] = graph.MapOf(k.Values)
		}
		m.Put("eventType", graph.String("r"))
		m.Put("type", graph.String(c.Type))
		m.Put("start", d.endpoint(c.Start))
		m.Put("end", d.endpoint(c.End))
		m.Put("keys", graph.List(keys))
	} else {
		m.Put("eventType", graph.String("n"))
		m.Put("labels", graph.Strings(cmp.Or(c.Before, c.After).Labels))
		m.Put("keys", nodeKeys(c.Keys))
	}
	side := func(e, other *graphstore.EntityState) graph.Value {
		if e == nil {
			return graph.Null
		}
		m := graph.NewMap(2)
		if labels := e.Labels; !c.Relationship {
			if mode == graphstore.CaptureDiff && other != nil {
				labels = slices.DeleteFunc(slices.Clone(labels), func(l string) bool { return slices.Contains(other.Labels, l) })
			}
			m.Put("labels", graph.Strings(labels))
		}
		m.Put("properties", graph.MapOf(e.Properties))
		return graph.MapOf(m)
	}
	state := graph.NewMap(2)
	state.Put("before", side(c.Before, c.After))
	state.Put("after", side(c.After, c.Before))
	m.Put("state", graph.MapOf(state))
	return graph.MapOf(m)
}

func (d Database) endpoint(e graphstore.Endpoint) graph.Value {
	m := graph.NewMap(3)
	m.Put("elementId", graph.String(d.elementID(false, uint64(e.ID))))
	m.Put("labels", graph.Strings(e.Labels))
	m.Put("keys", nodeKeys(e.Keys))
	return graph.MapOf(m)
}

// nodeKeys groups keys by label.
func nodeKeys(keys []graphstore.EntityKey) graph.Value {
	m := graph.NewMap(len(keys))
	for _, k := range keys {
		earlier, _ := m.Get(k.Label)
		m.Put(k.Label, graph.List(append(slices.Clip(earlier.AsListOrNil()), graph.MapOf(k.Values))))
	}
	return graph.MapOf(m)
}
