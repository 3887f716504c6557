package replica

import (
	"reflect"
	"testing"
	"time"
)

// The log tells once of a lost leader, not of an election, and once of the next leader.
func TestLostLeadersAreToldOnce(t *testing.T) {
	l, began := leaderless{}, time.Now()
	for _, x := range []struct {
		second int
		led    bool
		lost   []string
		found  map[string]time.Duration
	}{
		{0, true, nil, nil}, {1, false, nil, nil}, {2, true, nil, nil}, {3, false, nil, nil}, {7, false, nil, nil},
		{8, false, []string{"orders"}, nil}, {20, false, nil, nil}, {23, true, nil, map[string]time.Duration{"orders": 20 * time.Second}}, {24, true, nil, nil},
	} {
		lost, found := l.look(began.Add(time.Duration(x.second)*time.Second), map[string]bool{"orders": x.led, "calm": true})
		if len(found) == 0 {
			found = nil
		}
		if !reflect.DeepEqual(lost, x.lost) || !reflect.DeepEqual(found, x.found) {
			t.Errorf("after %d s: lost %v, found %v, want %v and %v", x.second, lost, found, x.lost, x.found)
		}
	}
}
