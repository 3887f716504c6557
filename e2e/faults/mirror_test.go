package main

import "testing"

func TestMirrorFindsGapsDuplicatesAndReordering(t *testing.T) {
	state := func(n any) any {
		if n == nil {
			return nil
		}
		return params{"labels": []any{"L"}, "properties": params{"n": n}}
	}
	events := []struct {
		txn, seq      int64
		id            string
		before, after any
	}{{1, 0, "a", nil, 1}, {1, 1, "b", nil, 1}, {3, 0, "a", 1, 2}, {4, 0, "a", 2, 3}, {5, 0, "b", 1, nil}}
	source := map[string]element{"a": {Labels: []string{"L"}, Properties: params{"n": 3}}}
	play := func(order ...int) error {
		m := mirror{elements: map[string]element{}}
		for _, i := range order {
			e := events[i]
			event := params{"elementId": e.id, "state": params{"before": state(e.before), "after": state(e.after)}}
			if err := m.apply(e.txn, e.seq, event); err != nil {
				return err
			}
		}
		return m.compare(source)
	}
	if err := play(0, 1, 2, 3, 4); err != nil {
		t.Error(err)
	}
	for _, order := range [][]int{{1, 0, 2, 3, 4}, {0, 1, 3, 4}, {0, 1, 2, 4}, {0, 1, 2, 3}, {0, 1, 1, 2, 3, 4}, {0, 1, 2, 4, 3}} {
		if play(order...) == nil {
			t.Errorf("%v passes", order)
		}
	}
}
