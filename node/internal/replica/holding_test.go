package replica

import (
	"encoding/json"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestGoldenHolds(t *testing.T) {
	messages := []any{
		&HoldRequest{Lease: holdLease, Renew: true},
		&Holding{
			Files: true, Log: true, Last: replication.Position{Term: 3, Index: 9}, Problem: "why",
			Voters: []string{"s1"}, Configured: replication.Position{Term: 1, Index: 1},
		},
	}
	var all []golden.Bytes
	for _, m := range messages {
		b, err := json.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, golden.Bytes{Name: reflect.TypeOf(m).Elem().Name(), Data: b})
	}
	for i, g := range golden.Check(t, "holds.golden", all...) {
		read := reflect.New(reflect.TypeOf(messages[i]).Elem()).Interface()
		if err := json.Unmarshal(g.Data, read); err != nil || !reflect.DeepEqual(read, messages[i]) {
			t.Errorf("%s is read as %+v (%v)", g.Name, read, err)
		}
	}
}

func TestAHoldEndsUnlessItIsRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h holds
		for _, renew := range []bool{false, true} {
			if err := h.set("db", HoldRequest{Lease: holdLease, Renew: renew}, func() {}); err != nil {
				t.Fatal(err)
			}
			if time.Sleep(holdLease - time.Second); !h.has("db") {
				t.Fatal("the hold has ended early")
			}
		}
		time.Sleep(2 * time.Second)
		if h.set("db", HoldRequest{Lease: holdLease, Renew: true}, func() {}) == nil || h.has("db") {
			t.Error("a hold was renewed after its end")
		}
	})
}

func TestANewPrimaryWithAnEmptyLogIsNoQuorum(t *testing.T) {
	at := replication.Position{Term: 2, Index: 7}
	for name, c := range map[string]struct {
		all     Holdings
		quorate bool
	}{
		"it has received nothing": {Holdings{"new": {Files: true, Log: true}}, false},
		"it is a learner":         {Holdings{"new": {Files: true, Log: true, Voters: []string{"old"}, Configured: at}}, false},
		"it has taken over":       {Holdings{"new": {Files: true, Log: true, Voters: []string{"new"}, Configured: at}}, true},
	} {
		if _, quorate := c.all.Group(); quorate != c.quorate {
			t.Errorf("%s: quorate is %v", name, quorate)
		}
	}
}

func TestAHoldWaitsForServersThatAreUp(t *testing.T) {
	for name, c := range map[string]struct {
		answers, down time.Duration
		silent        string
	}{
		"it answers late":  {answerPatience / 2, time.Hour, ""},
		"it is found down": {time.Hour, answerPatience / 2, ""},
		"it stays silent":  {time.Hour, time.Hour, "b"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			up := func(string) bool { return time.Since(began) < c.down }
			all, silent := awaitAnswers(t.Context(), []string{"a", "b"}, up, func() Holdings {
				if time.Since(began) < c.answers {
					return Holdings{"a": {}}
				}
				return Holdings{"a": {}, "b": {Files: true}}
			})
			if silent != c.silent || all["b"].Files != (c.answers < answerPatience) {
				t.Errorf("%s: answers %v, silent %q", name, all, silent)
			}
		})
	}
}
