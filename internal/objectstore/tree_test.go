package objectstore

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"
)

func TestTreesBehaveAlike(t *testing.T) {
	startStorage(t)
	for _, location := range []string{"file://" + t.TempDir() + "/new", "s3://bucket/a b", "gs://bucket/é"} {
		tree, err := Options{}.OpenTree(t.Context(), location)
		must(t, err)
		must(t, tree.Create(t.Context(), "owner", []byte("first")))
		if err := tree.Create(t.Context(), "owner", []byte("second")); !errors.Is(err, fs.ErrExist) {
			t.Errorf("%s: a second creation gave %v", location, err)
		}
		r, err := tree.Get(t.Context(), "owner")
		must(t, err)
		if text, err := io.ReadAll(r); string(text) != "first" {
			t.Errorf("%s: read %q (%v)", location, text, err)
		}
		must(t, r.Close())
		for _, name := range []string{"log/2/b", "log/1/a", "log/2/a", "log/2/b", "log/3/a", "logs/a"} {
			must(t, tree.Write(t.Context(), name, []byte("xy")))
		}
		must(t, tree.Put(t.Context(), "log/4/a", strings.NewReader("xyz")))
		for range 2 { // two uploaders may both apply retention
			must(t, tree.Delete(t.Context(), "log/3/a"))
		}
		if _, err := tree.Get(t.Context(), "log/3/a"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: a deleted file gave %v", location, err)
		}
		if files, err := tree.WalkTo(t.Context(), "log", "", "log/2"); !holds(files, "log/1/a 2", "log/2/a 2") {
			t.Errorf("%s begins with %v (%v)", location, files, err)
		}
		if files, err := tree.Walk(t.Context(), "log", "log/2/a"); !holds(files, "log/2/b 2", "log/4/a 3") {
			t.Errorf("%s holds %v (%v)", location, files, err)
		}
	}
}

// holds compares a listing with names and sizes.
func holds(files []File, want ...string) bool {
	return slices.EqualFunc(files, want, func(f File, text string) bool { return fmt.Sprint(f.Name, " ", f.Size) == text })
}
