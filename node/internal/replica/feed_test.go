package replica

import (
	"slices"
	"testing"
	"time"
)

func TestASecondaryIsFedByTheNearestPrimaryInTouch(t *testing.T) {
	const ms = time.Millisecond
	own := feedSource{id: "own", near: true, rtt: ms, touches: true}
	far := feedSource{id: "far", rtt: 60 * ms, touches: true}
	farther := feedSource{id: "farther", rtt: 80 * ms, touches: true}
	cutOff := feedSource{id: "cut off", near: true}
	for _, c := range []struct {
		all  []feedSource
		want []string
	}{
		{[]feedSource{farther, own, far}, []string{"own", "far", "farther"}},
		{[]feedSource{far, farther}, []string{"far", "farther"}},
		{[]feedSource{cutOff, farther, far}, []string{"far", "farther", "cut off"}},
		{[]feedSource{{id: "b"}, {id: "a"}, cutOff}, []string{"cut off", "b", "a"}},
		{nil, nil},
	} {
		orderSources(c.all)
		var got []string
		for _, s := range c.all {
			got = append(got, s.id)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %v, want %v", got, c.want)
		}
	}
}

func TestAFeedMovesOnlyToAClearlyBetterSource(t *testing.T) {
	const ms = time.Millisecond
	far := feedSource{id: "far", rtt: 60 * ms, touches: true}
	for _, c := range []struct {
		present, other feedSource
		want           bool
	}{
		{far, feedSource{id: "as far", rtt: 58 * ms, touches: true}, false},
		{feedSource{id: "next door", rtt: 3 * ms, touches: true}, feedSource{id: "as near", rtt: ms, touches: true}, false},
		{far, feedSource{id: "nearer", rtt: 30 * ms, touches: true}, true},
		{far, feedSource{id: "own region", rtt: 60 * ms, near: true, touches: true}, true},
		{far, feedSource{id: "cut off", rtt: ms, near: true}, false},
		{feedSource{id: "behind", rtt: ms, touches: true, behind: true}, far, true},
	} {
		all := []feedSource{c.present, c.other}
		if orderSources(all); worthMoving(all, c.present.id) != c.want {
			t.Errorf("from %s to %s: want %v", c.present.id, c.other.id, c.want)
		}
	}
	if !worthMoving([]feedSource{far}, "no primary any more") || worthMoving(nil, "far") {
		t.Error("a source that is gone is left if, and only if, there is another")
	}
}
