package testseed

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

const usual = 1

// For returns the seed of a test, and logs how to repeat it.
func For(t testing.TB) uint64 {
	t.Helper()
	seed, err := parse(os.Getenv("SEED"))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("SEED=%d", seed)
	return seed
}

func parse(text string) (uint64, error) {
	switch text {
	case "":
		return usual, nil
	case "random":
		return rand.Uint64(), nil
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("SEED=%s: expected a number or %q", text, "random")
	}
	return seed, nil
}
