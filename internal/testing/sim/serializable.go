package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"
)

// period is a stretch of ticks in which a database has one history.
type period struct{ from, to int64 }

func (p period) holds(o *operation) bool { return o.called > p.from && o.returned < p.to }

// lengths is the state of the model. The order within each list is known from the longest that was read, which spares
// the checker the search for it.
type lengths [keys]int

// checkSerializable returns an error unless the operations on one database are strictly serializable within a period.
func checkSerializable(all []*operation, p period) error {
	order, err := longestLists(all, p)
	if err != nil {
		return err
	}
	// A write that overlaps the period, or whose outcome is unknown, is part of it if it was seen. Whatever lies before an
	// older write is the initial state.
	uncertain := func(o *operation) bool {
		return o.id != 0 && o.called < p.to && (o.outcome == unknown || !p.holds(o) && o.returned > p.from)
	}
	certain := func(o *operation) bool { return p.holds(o) && o.outcome == acknowledged && !o.weak }
	var initial lengths
	for key, list := range order {
		for i, id := range list {
			if !slices.ContainsFunc(all, func(o *operation) bool { return o.id == id && (uncertain(o) || certain(o)) }) {
				initial[key] = i + 1
			}
		}
	}
	var history []porcupine.Operation
	for _, o := range all {
		switch {
		case certain(o):
			history = append(history, porcupine.Operation{Input: o, Call: o.called, Return: o.returned})
		case uncertain(o) && slices.Index(order[o.key], o.id) >= initial[o.key]:
			blind := *o
			blind.saw = nil
			history = append(history, porcupine.Operation{Input: &blind, Call: o.called, Return: never})
		}
	}
	model := porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) { return state.(lengths).after(input.(*operation), order) },
	}
	verdict, info := porcupine.CheckOperationsVerbose(model, history, 0)
	if verdict == porcupine.Ok {
		return nil
	}
	return explain(history, info)
}

func (s lengths) after(o *operation, order [keys][]int64) (bool, lengths) {
	for key, list := range o.saw {
		if len(list) != s[key] {
			return false, s
		}
	}
	if o.id == 0 {
		return true, s
	}
	at := s[o.key]
	s[o.key]++
	return at >= len(order[o.key]) || order[o.key][at] == o.id, s // beyond the longest list, nobody has looked
}

// longestLists returns the longest list that was read for each key, of which all others must be prefixes.
func longestLists(all []*operation, p period) (order [keys][]int64, _ error) {
	var readers [keys]*operation
	for _, o := range all {
		if !p.holds(o) {
			continue
		}
		for key, list := range o.saw {
			if o.id != 0 && key == o.key {
				list = append(slices.Clone(list), o.id)
			}
			if isPrefix(order[key], list) {
				order[key], readers[key] = list, o
			} else if !isPrefix(list, order[key]) {
				return order, fmt.Errorf("list %d is %v for %v, and %v for %v", key, list, o, order[key], readers[key])
			}
		}
	}
	return order, nil
}

// explain names the first operation that the longest serial order lacks.
func explain(history []porcupine.Operation, info porcupine.LinearizationInfo) error {
	var longest []int
	for _, partial := range slices.Concat(info.PartialLinearizations()...) {
		if len(partial) > len(longest) {
			longest = partial
		}
	}
	var first *porcupine.Operation
	for i := range history {
		if !slices.Contains(longest, i) && (first == nil || history[i].Return < first.Return) {
			first = &history[i]
		}
	}
	if first == nil {
		return errors.New("no serial order")
	}
	return fmt.Errorf("no serial order has a place for %v, which read %v", first.Input, first.Input.(*operation).saw)
}
