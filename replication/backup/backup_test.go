package backup

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

var shop = Meta{Database: "shop", ID: "a-uuid", Position: replication.Position{Incarnation: 7, Term: 2, Index: 300}, Time: time.Unix(1_700_000_000, 5).UTC(), Version: "1.2.3"}

func written(t *testing.T) []byte {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"000001.sst": "table", "MANIFEST": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var b bytes.Buffer
	if err := Write(&b, shop, dir); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestGoldenBackup(t *testing.T) {
	pinned := golden.Check(t, "backup.golden", golden.Bytes{Name: "backup", Data: written(t)})[0].Data
	if m, err := Check(bytes.NewReader(pinned)); err != nil || m != shop {
		t.Errorf("checked as %+v (%v)", m, err)
	}
	dir := filepath.Join(t.TempDir(), "out")
	if m, err := Read(bytes.NewReader(pinned), dir); err != nil || m != shop {
		t.Errorf("read as %+v (%v)", m, err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "000001.sst")); err != nil || string(text) != "table" {
		t.Errorf("the file holds %q (%v)", text, err)
	}
}

// A backup that was cut off, or of which one byte changed, is refused.
func TestDamagedBackups(t *testing.T) {
	whole := written(t)
	for n := range len(whole) {
		if _, err := Check(bytes.NewReader(whole[:n])); !errors.Is(err, ErrNoBackup) {
			t.Fatalf("the first %d of %d bytes: %v", n, len(whole), err)
		}
		changed := bytes.Clone(whole)
		changed[n] ^= 0x41
		if _, err := Check(bytes.NewReader(changed)); !errors.Is(err, ErrNoBackup) && !errors.Is(err, replication.ErrNewer) {
			t.Fatalf("byte %d changed: %v", n, err)
		}
	}
	if _, err := Check(bytes.NewReader(append(bytes.Clone(whole), 0))); !errors.Is(err, ErrNoBackup) {
		t.Errorf("a byte more: %v", err)
	}
}
