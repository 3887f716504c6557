package durable

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestTableBytesAgreeWithPebble(t *testing.T) {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), DisableAutomaticCompactions: true, DisableTableStats: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	random, value := rand.NewChaCha8([32]byte{}), make([]byte, 8<<10)
	for key := range byte(100) {
		_, _ = random.Read(value)
		if err := db.Set([]byte{2 * key}, value, nil); key%25 == 24 && errors.Join(err, db.Flush()) != nil {
			t.Fatal("cannot write", err)
		}
	}
	for _, r := range [][2]byte{{0, 255}, {11, 21}, {31, 171}, {201, 255}} {
		got, err := TableBytes(db, r[:1], r[1:])
		if want, _ := db.EstimateDiskUsage(r[:1], r[1:]); err != nil || got != want {
			t.Errorf("%v: %d bytes, %v; want %d", r, got, err, want)
		}
	}
}
