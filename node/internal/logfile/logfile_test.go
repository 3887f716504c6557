package logfile

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func messages(t *testing.T, path string) (out []string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		var record struct{ Message string }
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		out = append(out, record.Message)
	}
	return out
}

func TestRotationKeepsTheNewestAcrossRestarts(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "logs")
	path := filepath.Join(dir, "security.log")
	for i := range 9 {
		f := New(Config{Path: path, Size: 2500, Keep: 2, Fallback: slog.New(slog.DiscardHandler)})
		f.Logger().Info(fmt.Sprint(i), "padding", strings.Repeat("x", 1000))
		f.Close()
	}
	files, _ := os.ReadDir(dir)
	got := fmt.Sprint(len(files), messages(t, path+".02"), messages(t, path+".01"), messages(t, path))
	if want := "3 [4 5] [6 7] [8]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestNoRecordIsLostWhileTheFileCannotBeWritten(t *testing.T) {
	var fallback strings.Builder
	dir := filepath.Join(t.TempDir(), "logs")
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "security.log")
	f := New(Config{Path: path, Fallback: slog.New(slog.NewTextHandler(&fallback, nil))})
	defer f.Close()
	f.Logger().Info("first")
	f.Logger().Info("second")
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	f.Logger().Info("third")
	if text := fallback.String(); strings.Count(text, "\n") != 3 || !strings.Contains(text, "msg=second") {
		t.Errorf("the fallback has %s", text)
	}
	if err := os.Rename(path, path+".moved"); err != nil {
		t.Fatal(err)
	}
	f.checked = time.Time{}
	f.Logger().Info("fourth")
	if got := fmt.Sprint(messages(t, path+".moved"), messages(t, path)); got != "[third] [fourth]" {
		t.Errorf("the files have %s", got)
	}
}

func TestHalfALineFromACrashSpoilsNoOther(t *testing.T) {
	path := filepath.Join(t.TempDir(), "security.log")
	if err := os.WriteFile(path, []byte(`{"message": "cut"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	f := New(Config{Path: path, Fallback: slog.New(slog.DiscardHandler)})
	defer f.Close()
	f.Logger().Info("next")
	if got := fmt.Sprint(messages(t, path)); got != "[cut next]" {
		t.Errorf("the file has %s", got)
	}
}
