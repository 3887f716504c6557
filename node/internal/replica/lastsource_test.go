package replica

import (
	"os"
	"path/filepath"
	"testing"
)

func TestInterruptedCopyReturnsToItsSource(t *testing.T) {
	file := filepath.Join(t.TempDir(), "source")
	for last, want := range map[string]string{"far": "far", "cut off": "near", "gone": "near", "": "near"} {
		if err := os.WriteFile(file, []byte(last), 0o600); err != nil {
			t.Fatal(err)
		}
		sources := []feedSource{{id: "near", touches: true}, {id: "far", touches: true}, {id: "cut off"}}
		if preferLastSource(sources, file); sources[0].id != want {
			t.Errorf("after %q the first choice is %q, want %q", last, sources[0].id, want)
		}
	}
}
