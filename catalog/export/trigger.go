package export

import (
	"fmt"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/graph"
	"graticule/internal/packstream"
)

// HasTriggers reports whether a restore would install triggers.
func (e *System) HasTriggers() bool {
	return slices.ContainsFunc(e.Databases, func(d Database) bool { return len(d.Triggers) > 0 })
}

// DropTriggers removes the triggers, and describes them as skipped for a reason.
func (e *System) DropTriggers(why string) (skipped []string) {
	for i := range e.Databases {
		if d := &e.Databases[i]; len(d.Triggers) > 0 {
			skipped, d.Triggers = append(skipped, d.skippedTriggers(why)), nil
		}
	}
	return skipped
}

func (d *Database) skippedTriggers(why string) string {
	return fmt.Sprintf("triggers of %s: %s", d.Name, why)
}

// checkTriggers refuses triggers that apoc.trigger.install could not have stored.
func (e *System) checkTriggers() error {
	holds := func(encoded []byte, kinds ...graph.Kind) bool {
		in := packstream.Decoder{B: encoded, UTC: true, Servers: true}
		return slices.Contains(kinds, in.Value().Kind()) && in.Err == nil
	}
	for _, d := range e.Databases {
		for _, t := range d.Triggers {
			if !slices.Contains([]string{"before", "after", "afterAsync", "rollback"}, t.Phase) || t.Statement == "" ||
				!holds(t.Selector, graph.KindMap, graph.KindNull) || !holds(t.Params, graph.KindMap) {
				return fmt.Errorf("trigger %q of database %q needs a statement, a phase, a selector and parameters", t.Name, d.Name)
			}
			if !slices.Contains([]int{0, 5, 25}, t.Language) {
				return fmt.Errorf("trigger %q of database %q is in Cypher %d, which does not exist", t.Name, d.Name, t.Language)
			}
		}
	}
	return nil
}

// restoreTriggers returns the commands that add the triggers to the databases of s, in place of those of the same name.
func (e *System) restoreTriggers(s *catalog.State) (all []catalog.Command, skipped []string) {
	for _, from := range e.Databases {
		if len(from.Triggers) == 0 {
			continue
		}
		old := s.Database(from.Name)
		if old == nil {
			skipped = append(skipped, from.skippedTriggers("the database does not exist"))
			continue
		}
		d := *old
		d.Triggers = slices.Concat(from.Triggers, old.Triggers)
		slices.SortStableFunc(d.Triggers, func(a, b catalog.Trigger) int { return strings.Compare(a.Name, b.Name) })
		d.Triggers = slices.CompactFunc(d.Triggers, func(a, b catalog.Trigger) bool { return a.Name == b.Name })
		if catalog.TriggerBytes(d.Triggers) > catalog.TriggerBytesMax {
			skipped = append(skipped, from.skippedTriggers("they do not fit beside those that it has"))
			continue
		}
		all = append(all, catalog.Command{AlterDatabase: &d})
	}
	return all, skipped
}
