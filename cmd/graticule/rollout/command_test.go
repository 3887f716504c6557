package rollout

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
)

func TestTheRolloutEndsWhenAllHaveCarriedOutTheirScript(t *testing.T) {
	const script = "NAME='a'\nREVISION='0123456789'\nREVISION=later\n"
	current := fmt.Sprintf("script=%x\nrevision=abcdefghij\nversion=1.2.3\n", sha256.Sum256([]byte(script)))
	for status, want := range map[string]string{
		"":                                    "its machine to report",
		"script=old\nwaiting=\n":              "to fetch the new script",
		current + "waiting=b to\x1brestart\n": "abcdefgh  01234567  -      b to restart",
		current + "waiting=\n":                "nothing",
	} {
		bucket := t.TempDir()
		for file, content := range map[string]string{"servers/a.sh": script, "status/a": status} {
			path := filepath.Join(bucket, file)
			if content == "" {
				continue
			}
			if err := os.Mkdir(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var out strings.Builder
		if err := run(t.Context(), &out, bucket, 0); (err == nil) != (want == "nothing") || !strings.Contains(out.String(), want) {
			t.Errorf("want %q, got %s(%v)", want, &out, err)
		}
	}
}

func TestADeadMachineIsDoneOnceItIsDropped(t *testing.T) {
	for script, done := range map[string]bool{"REMOVED='b a'\n": true, "REMOVED='b'\n": false} {
		if p := judge("a", script, "", true); (p.waitsFor == "") != done {
			t.Errorf("%s: waits for %q", script, p.waitsFor)
		}
	}
}

func FuzzStatus(f *testing.F) {
	f.Add("version=1\x1b[2J\nwaiting=x")
	f.Fuzz(func(t *testing.T, status string) {
		if p := judge("a", "", status, false); strings.ContainsFunc(fmt.Sprint(p), unicode.IsControl) {
			t.Errorf("%q has a control character", p)
		}
	})
}
