package testseed

import "testing"

func TestSeedIsFixedUnlessTheEnvironmentReplacesIt(t *testing.T) {
	for text, want := range map[string]uint64{"": usual, "18446744073709551615": 1<<64 - 1} {
		t.Setenv("SEED", text)
		if got := For(t); got != want {
			t.Errorf("SEED=%s gives %d", text, got)
		}
	}
	t.Setenv("SEED", "random")
	if first, second := For(t), For(t); first == second {
		t.Errorf("SEED=random gives %d twice", first)
	}
	if _, err := parse("-1"); err == nil {
		t.Error("a negative seed is accepted")
	}
}
