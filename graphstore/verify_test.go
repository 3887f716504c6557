package graphstore

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"graticule/graph"
	"graticule/replication"
)

// diskStore returns a store on disk whose records are all in tables, and the log that made it.
func diskStore(t *testing.T, cfg Config, nodes int) (*Store, []replication.Entry) {
	t.Helper()
	from := newFixture(t)
	for range nodes {
		tx := from.begin()
		must[graph.NodeID](t)(tx.CreateNode(nil))
		from.commit(tx)
	}
	cfg.Dir = filepath.Join(t.TempDir(), "store")
	cfg.OnFatal = func(err error) { t.Errorf("the process would end: %v", err) }
	s := must[*Store](t)(Open(cfg))
	must[[]replication.Result](t)(s.Apply(from.log))
	if err := errors.Join(s.save(), s.db.Flush()); err != nil {
		t.Fatal(err)
	}
	return s, from.log
}

func TestADamagedCheckpointReplacesNothing(t *testing.T) {
	source, log := diskStore(t, Config{}, 100)
	sound := filepath.Join(t.TempDir(), "checkpoint")
	at := must[replication.Position](t)(source.Checkpoint(sound))
	target, _ := diskStore(t, Config{}, 1)
	before := target.Applied()
	files := must[[]os.DirEntry](t)(os.ReadDir(sound))
	if got, err := VerifyCheckpoint(t.Context(), sound); err != nil || got != at {
		t.Fatalf("a sound checkpoint is at %v, not %v: %v", got, at, err)
	}
	if after := must[[]os.DirEntry](t)(os.ReadDir(sound)); len(after) != len(files) {
		t.Fatalf("verifying changed %v into %v", files, after)
	}
	damages := map[string]func(file string, b []byte) error{
		"cut":     func(file string, b []byte) error { return os.WriteFile(file, b[:len(b)/2], 0o600) },
		"flipped": func(file string, b []byte) error { b[20] ^= 4; return os.WriteFile(file, b, 0o600) },
		"missing": func(file string, _ []byte) error { return os.Remove(file) },
	}
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".sst") {
			continue
		}
		for name, damage := range damages {
			dir := filepath.Join(t.TempDir(), "damaged")
			file := filepath.Join(dir, f.Name())
			if err := errors.Join(os.CopyFS(dir, os.DirFS(sound)), damage(file, must[[]byte](t)(os.ReadFile(file)))); err != nil {
				t.Fatal(err)
			}
			if err := replication.Pack(io.Discard, dir); name != "missing" && !errors.Is(err, ErrDamaged) {
				t.Errorf("%s %s: Pack gave %v", f.Name(), name, err)
			}
			if err := target.Restore(dir); !errors.Is(err, ErrDamaged) || target.Applied() != before {
				t.Errorf("%s %s: Restore gave %v and left the store at %v", f.Name(), name, err, target.Applied())
			}
		}
	}
	var archive bytes.Buffer
	if err := replication.Pack(&archive, sound); err != nil {
		t.Fatal(err)
	}
	table := must[[]byte](t)(os.ReadFile(must[[]string](t)(filepath.Glob(filepath.Join(sound, "*.sst")))[0]))
	archive.Bytes()[bytes.Index(archive.Bytes(), table)+20] ^= 1
	if err := replication.Unpack(&archive, t.TempDir()); !errors.Is(err, ErrDamaged) {
		t.Errorf("Unpack gave %v", err)
	}
	if err := target.Restore(sound); err != nil || target.Applied().Index != uint64(len(log)) {
		t.Errorf("the sound checkpoint gave %v at %v", err, target.Applied())
	}
	if err := errors.Join(source.Close(), target.Close()); err != nil {
		t.Fatal(err)
	}
}
