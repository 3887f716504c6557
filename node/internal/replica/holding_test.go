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
