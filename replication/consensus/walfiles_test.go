package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

func TestAShortenedLogIsDetected(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "log")
	l := must(OpenLogDB(LogConfig{Dir: dir}))
	defer func() { _ = l.Close() }()
	g := must(l.group("x"))
	g.level = atLevel(replication.Level3)
	const entries = 40
	for i := range uint64(entries) {
		must(0, g.StoreLog(&raft.Log{Index: i + 1, Term: 1, Data: bytes.Repeat([]byte{1}, 1000+50*int(i))}))
	}
	newest := slices.Max(must(filepath.Glob(filepath.Join(dir, "*.log"))))
	number := walNumber(filepath.Base(newest))
	if _, err := os.Stat(filepath.Join(dir, fmt.Sprintf("synced-wal.%06d", number))); err != nil {
		t.Error(err)
	}
	whole := must(os.ReadFile(newest))
	used := len(bytes.TrimRight(whole, "\x00"))
	first, _ := walRecord(whole[:walBlock], number)
	for _, size := range []int{-1, 0, 5, first, first + 12, 4096, walBlock, walBlock + 4096, used/2 | 1, used - 1, used + 100, len(whole) / 2} {
		left := filepath.Join(t.TempDir(), "left") // by a crash
		must(0, os.CopyFS(left, os.DirFS(dir)))
		if file := filepath.Join(left, filepath.Base(newest)); size < 0 {
			must(0, os.Remove(file))
		} else {
			must(0, os.Truncate(file, int64(size)))
		}
		again, err := OpenLogDB(LogConfig{Dir: left})
		if errors.Is(err, ErrLogLost) != (size < used) {
			t.Errorf("cut to %d of %d bytes: %v", size, used, err)
		}
		if err == nil {
			if last := must(must(again.group("x")).LastIndex()); last != entries {
				t.Errorf("cut to %d bytes: %d entries are left", size, last)
			}
			must(0, again.Close())
		}
	}
}

// A crash must not be taken for a cut, wherever the records end.
func TestAWholeLogNeverLooksShortened(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "log")
	l := must(OpenLogDB(LogConfig{Dir: dir}))
	defer func() { _ = l.Close() }()
	g := must(l.group("x"))
	must(0, g.Set([]byte("most of the file"), make([]byte, zeroedAhead-3*diskBlock)))
	for i := range 200 {
		must(0, g.Set([]byte("vote"), make([]byte, i%40)))
		if err := must(openWALFiles(l.wal.FS, dir)).check(); err != nil {
			t.Fatalf("after %d writes: %v", i, err)
		}
	}
}

func TestADroppedLogLeavesNoBytes(t *testing.T) {
	secret := noise(64)
	for _, restart := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			l := must(OpenLogDB(LogConfig{Dir: dir}))
			defer func() { _ = l.Close() }()
			dropped, kept := must(l.group("m")), must(l.group("z"))
			for i := range uint64(4) { // in tables, in reused files of the write-ahead log, and in the current one
				must(0, l.db.Flush())
				must(0, kept.StoreLog(&raft.Log{Index: i + 1, Term: 1, Data: noise(20_000 >> i)}))
				must(0, dropped.StoreLog(&raft.Log{Index: i + 1, Term: 1, Data: secret}))
			}
			if must(0, l.Drop("m")); restart {
				must(0, l.Close())
				l = must(OpenLogDB(LogConfig{Dir: dir}))
			}
			time.Sleep(time.Minute)
			for _, f := range must(os.ReadDir(dir)) {
				if bytes.Contains(must(os.ReadFile(filepath.Join(dir, f.Name()))), secret) {
					t.Errorf("restart %v: %s has an entry of the dropped group", restart, f.Name())
				}
			}
			must(0, l.Close())
			l = must(OpenLogDB(LogConfig{Dir: dir}))
			if last := must(must(l.group("z")).LastIndex()); last != 4 {
				t.Errorf("the other group has %d entries", last)
			}
		})
	}
}

// Whatever happens to one file, the log store has every entry and vote, or says that it has not.
func TestADamagedLogStoreForgetsNothingSilently(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "log")
	l := must(OpenLogDB(LogConfig{Dir: dir}))
	defer func() { _ = l.Close() }()
	g := must(l.group("x"))
	g.level = atLevel(replication.Level3)
	const entries = 30
	for i := uint64(1); i <= entries; i++ {
		must(0, g.StoreLog(&raft.Log{Index: i, Term: 1, Data: noise(300)}))
		if i == 8 || i == 16 {
			must(0, errors.Join(g.SetUint64([]byte("vote"), i), l.db.Flush()))
		}
		if i == 8 { // two tables in level 0 would be compacted in the background, while the files are copied
			must(0, l.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
		}
	}
	l.db.TestOnlyWaitForCleaning()
	read := func(dir string) (err error) {
		var fatal atomic.Pointer[error]
		defer func() {
			if cause := fatal.Load(); cause != nil { // a server would have ended there
				err = *cause
			}
		}()
		l, err := OpenLogDB(LogConfig{Dir: dir, MustExist: true, OnFatal: func(err error) { fatal.Store(&err) }})
		if err != nil {
			return err
		}
		defer func() { _ = l.Close() }()
		g, err := l.group("x")
		for i := uint64(1); i <= entries && err == nil; i++ {
			err = g.GetLog(i, new(raft.Log))
		}
		if err == nil {
			var vote uint64
			if vote, err = g.GetUint64([]byte("vote")); err == nil && vote != 16 {
				err = errors.New("a vote is forgotten")
			}
		}
		return err
	}
	if err := read(filepath.Join(t.TempDir(), "removed")); !errors.Is(err, ErrLogLost) {
		t.Errorf("without its folder: %v", err)
	}
	for _, f := range must(os.ReadDir(dir)) {
		for name, damage := range damages {
			if must(f.Info()).Size() == 0 && name != "missing" {
				continue
			}
			left := filepath.Join(t.TempDir(), "left") // by a crash
			must(0, os.CopyFS(left, os.DirFS(dir)))
			damage(filepath.Join(left, f.Name()))
			if err := read(left); err != nil && !errors.Is(err, ErrLogLost) {
				t.Errorf("%s %s: %v", f.Name(), name, err)
			}
		}
	}
}
