package system

import (
	"slices"
	"testing"

	"graticule/node/internal/local"
	"graticule/region"
)

func TestWitnessesAreTheOtherPossibleVoters(t *testing.T) {
	alive := []region.Member{
		{ID: "a", FormatLevel: 3}, {ID: "b", FormatLevel: 3}, {ID: "c", FormatLevel: 3, Mode: "SECONDARY"},
		{ID: "d", FormatLevel: 2},
	}
	if got := witnesses(alive, []string{"a"}); !slices.Equal(got, []string{"b"}) {
		t.Errorf("got %v", got)
	}
}

func TestAWitnessAdmitsNoSecondCluster(t *testing.T) {
	n := &Database{Deps: Deps{Resources: &local.Resources{ID: "z", DataDir: t.TempDir()}}}
	expect := func(want bool, voters ...string) {
		t.Helper()
		if got := n.agreeToFound(voters); got != want {
			t.Errorf("%v: agrees %v", voters, got)
		}
	}
	expect(true, "a", "b")
	expect(false, "c", "d")
	expect(false, "z")
	expect(true, "b", "c") // b decides
	n.releasePledge([]string{"a", "b"})
	expect(true, "c", "d")
	if err := n.writeMembership(Membership{Voters: []string{"z"}}); err != nil {
		t.Fatal(err)
	}
	expect(false, "c", "d")
}
