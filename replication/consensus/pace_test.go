package consensus

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// slowDisk takes its time for each sync of the write-ahead log.
type slowDisk struct {
	vfs.FS
	takes *atomic.Int64
}

type slowFile struct {
	vfs.File
	takes *atomic.Int64
}

func (d slowDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, category)
	return slowFile{f, d.takes}, err
}

func (f slowFile) SyncData() error {
	time.Sleep(time.Duration(f.takes.Load()))
	return f.File.SyncData()
}

func TestADiskThatIsSlowForLongIsNoticed(t *testing.T) {
	var takes atomic.Int64
	l, err := OpenLogDB(LogConfig{Dir: "log", FS: slowDisk{vfs.NewMem(), &takes}})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	g, err := l.group("g")
	if err != nil {
		t.Fatal(err)
	}
	vote := func(disk time.Duration) {
		takes.Store(int64(disk))
		if err := g.SetUint64([]byte("vote"), 1); err != nil {
			t.Fatal(err)
		}
	}
	for i := range slowWrites {
		if l.Slow() {
			t.Errorf("the disk is slow after %d writes", i)
		}
		vote(slowWrite)
	}
	if !l.Slow() {
		t.Error("the disk is not slow")
	}
	if vote(0); l.Slow() {
		t.Error("the disk is still slow after a quick write")
	}
}
func TestAnIdleDiskDoesNotStaySlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pace
		for range slowWrites {
			p.wrote(slowWrite)
		}
		if time.Sleep(slowFor); !p.isSlow() {
			t.Fatal("the disk counts as healthy while its next write may still be under way")
		}
		if time.Sleep(2 * slowWrite); p.isSlow() {
			t.Fatal("the disk is still slow, long after its last write")
		}
		if p.wrote(slowWrite); !p.isSlow() {
			t.Fatal("one more slow write does not make it slow again")
		}
	})
}
