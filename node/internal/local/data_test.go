package local

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// A changed byte in a small file is not taken for another id or another number.
func TestSmallFilesTellOfDamage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "starts")
	if err := WriteDurably(file, "1234"); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	read := func(b []byte) (string, error) {
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return ReadDurable(file)
	}
	for _, b := range []string{string(whole), "1234\n", "1234"} {
		if text, err := read([]byte(b)); text != "1234" || err != nil {
			t.Errorf("%q is read as %q (%v)", b, text, err)
		}
	}
	for i := range len("1234") {
		b := append([]byte(nil), whole...)
		b[i] ^= 1
		if text, err := read(b); !errors.Is(err, ErrDamaged) {
			t.Errorf("%q is read as %q (%v)", b, text, err)
		}
	}
	if _, err := read(nil); !errors.Is(err, ErrDamaged) {
		t.Errorf("an empty file: %v", err)
	}
}
