package replica

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
	"graticule/replication/consensus"
)

func TestGoldenConfiguration(t *testing.T) {
	want := consensus.Configuration{Index: 7, Voters: []string{"s1", "s2"}, Learners: []string{"s3"}}
	b, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	stored := golden.Check(t, "configuration.golden", golden.Bytes{Name: "Configuration", Data: b})
	var got consensus.Configuration
	if err := json.Unmarshal(stored[0].Data, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("read as %+v (%v)", got, err)
	}
}

func TestARefillNeedsAnotherPrimaryAndLevel3(t *testing.T) {
	for _, c := range []struct {
		others int
		level  replication.FormatLevel
		want   string
	}{
		{0, replication.Level2, "no other primary"},
		{0, replication.Level3, "no other primary"},
		{2, replication.Level2, "format level 3"},
		{1, replication.Level3, ""},
	} {
		if got := refillObstacle(c.others, c.level); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%d others at level %d: %q, want %q", c.others, c.level, got, c.want)
		}
	}
}
