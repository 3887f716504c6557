package demo

import (
	"os/exec"
	"testing"
)

func TestShellWordsSurviveTheShell(t *testing.T) {
	for _, word := range []string{"/usr/bin/graticule", "/My Programs/graticule", `neo4j:it's $HOME; "*"`} {
		out, err := exec.Command("sh", "-c", "printf %s "+shellWord(word)).Output()
		if err != nil || string(out) != word {
			t.Errorf("%q became %q (%v)", word, out, err)
		}
	}
}
