package cost

import (
	"testing"

	"graticule/internal/testing/cases"
)

func TestStatementsAreLegalAndRepeatable(t *testing.T) {
	engine := &cases.Engine{}
	t.Cleanup(func() { _ = engine.Close() })
	if _, err := engine.Run(t.Context(), "CREATE (:Feed)", nil, false); err != nil { // some MERGE from it
		t.Fatal(err)
	}
	for number := range uint64(500) {
		text := Statement(1, number)
		if again := Statement(1, number); again != text {
			t.Fatalf("statement %d is first %s and then %s", number, text, again)
		}
		a, err := engine.Run(t.Context(), text, nil, false)
		if err != nil {
			t.Fatal(err)
		}
		if a.Failure != nil {
			t.Errorf("%s: %s", text, a.Failure.Message)
		}
	}
}
