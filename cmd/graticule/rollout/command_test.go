package rollout

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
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

func TestWaitingOutlastsAnUnreadableBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bucket := t.TempDir()
		write := func(files fstest.MapFS) {
			if err := errors.Join(os.RemoveAll(bucket), os.CopyFS(bucket, files)); err != nil {
				t.Error(err)
			}
		}
		files := fstest.MapFS{"servers/a.sh": {}}
		write(files)
		go func() {
			time.Sleep(pollInterval / 2)
			write(nil)
			time.Sleep(pollInterval)
			files["status/a"] = &fstest.MapFile{Data: fmt.Appendf(nil, "script=%x\n", sha256.Sum256(nil))}
			write(files)
		}()
		var out strings.Builder
		if err := run(t.Context(), &out, bucket, time.Minute); err != nil || !strings.Contains(out.String(), "cannot read") {
			t.Errorf("%s(%v)", &out, err)
		}
		time.Sleep(pollInterval)
	})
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
