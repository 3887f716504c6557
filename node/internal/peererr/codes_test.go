package peererr

import (
	"errors"
	"fmt"
	"testing"

	"graticule/commit"
	"graticule/graphstore"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestGoldenRefusals(t *testing.T) {
	var all []golden.Bytes
	for _, c := range codes {
		if c.code == "undescribed" {
			golden.Check(t, "undescribed.golden", golden.Bytes{Name: c.code, Data: EncodeRefusal(c.err, replication.Level3)})
			continue
		}
		if c.code == "seed-barred" {
			golden.Check(t, "seed-barred.golden", golden.Bytes{Name: c.code, Data: EncodeRefusal(c.err, replication.Level4)})
			continue
		}
		for _, level := range []replication.FormatLevel{replication.Level1, replication.Level2} {
			answer := EncodeRefusal(&remote{c.err, "in other words"}, level)
			all = append(all, golden.Bytes{Name: fmt.Sprintf("%s-%d", c.code, level), Data: answer})
			if got := DecodeRefusal(answer); (level > replication.Level1 || c.text != "") && !errors.Is(got, c.err) {
				t.Errorf("%s at level %d arrives as %v", c.code, level, got)
			}
		}
	}
	golden.Check(t, "refusals.golden", all...)
}

func TestErrorsThatTheReceiverDoesNotKnow(t *testing.T) {
	if err := Decode("of-a-later-version", "the reason"); err.Error() != "the reason" {
		t.Errorf("an unknown code arrives as %v", err)
	}
	if err := Decode(Encode(commit.ErrReserved, replication.Level1)); !errors.Is(err, graphstore.ErrConflict) {
		t.Errorf("a delayed commit of the first release is told %v", err)
	}
}
