package replica

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
)

func TestFirstLeadersAreCheapAndSpread(t *testing.T) {
	measured := regionRTTs{}
	for pair, ms := range map[[2]string]time.Duration{{"eu", "us"}: 40, {"eu", "ap"}: 80, {"us", "ap"}: 120} {
		measured[pair], measured[[2]string{pair[1], pair[0]}] = ms*time.Millisecond, ms*time.Millisecond
	}
	for _, c := range []struct {
		voters, allowed string
		rtts            regionRTTs
		want            string // the leaders of four such databases
	}{
		{"ap1 us1 eu1", "", measured, "eu1 eu1 eu1 eu1"},
		{"ap1 us1 us2 eu1 eu2", "", measured, "eu1 eu2 eu1 eu2"},
		{"eu1 ap1 ap2", "", measured, "ap1 ap2 ap1 ap2"},
		{"eu1 us1 us2", "eu us", measured, "us1 us2 us1 us2"},
		{"ap1 ap2 ap3", "ap", nil, "ap1 ap2 ap3 ap1"},
		{"ap1 us1 eu1", "", nil, "ap1 us1 eu1 ap1"},
	} {
		s := &catalog.State{Servers: map[string]*catalog.Server{}, Databases: map[string]*catalog.Database{}}
		for _, id := range strings.Fields("eu1 eu2 us1 us2 ap1 ap2 ap3") {
			s.Servers[id] = &catalog.Server{ID: id, Region: id[:2]}
		}
		var leaders []string
		for i := range 4 {
			d := &catalog.Database{Voters: strings.Fields(c.voters), Policy: catalog.Policy{AllowedRegions: strings.Fields(c.allowed)}}
			d.Founders = []string{leastLeading(s, cheapestVoters(s, d, c.rtts))}
			s.Databases[fmt.Sprint(i)], leaders = d, append(leaders, d.Founders[0])
		}
		if got := strings.Join(leaders, " "); got != c.want {
			t.Errorf("%s: led by %s, want %s", c.voters, got, c.want)
		}
	}
}
