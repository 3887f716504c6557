package kit

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// Absent says why a test is skipped.
const Absent = "the openCypher TCK is not beside the project: set TCK_DIR to run it"

// Dir returns $TCK_DIR, or else the kit beside the project whose root is given, or "" if that is not there. A TCK_DIR
// without a kit is an error, so that a mistake in it skips nothing.
func Dir(root string) (string, error) {
	dir := os.Getenv("TCK_DIR")
	given := dir != ""
	if !given {
		dir = filepath.Join(root, "..", "shared", "tck")
	} else if !filepath.IsAbs(dir) {
		dir = filepath.Join(root, dir)
	}
	switch _, err := os.Stat(filepath.Join(dir, "features")); {
	case err == nil:
		return dir, nil
	case given:
		return "", fmt.Errorf("TCK_DIR: %w", err)
	}
	return "", nil
}

// Features returns the folder of the feature files, or skips the test.
func Features(t testing.TB, root string) string {
	t.Helper()
	dir, err := Dir(root)
	if err != nil {
		t.Fatal(err)
	}
	if dir == "" {
		t.Skip(Absent)
	}
	return filepath.Join(dir, "features")
}
