package consensus

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

// chunkedLog is a log on a disk that can lose power.
type chunkedLog struct {
	*groupLog
	t  *testing.T
	fs *vfs.MemFS
}

func openChunkedLog(t *testing.T, fs *vfs.MemFS) chunkedLog {
	db := openLog(t, fs)
	g, err := db.group("db")
	c := chunkedLog{g, t, fs}
	c.check(err)
	t.Cleanup(func() { c.check(db.Close()) })
	g.level = replication.SupportedLevel
	return c
}

func (c chunkedLog) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c chunkedLog) crash() chunkedLog {
	return openChunkedLog(c.t, c.fs.CrashClone(vfs.CrashCloneCfg{}))
}

func (c chunkedLog) holds(es ...*raft.Log) {
	c.t.Helper()
	if c.first != es[0].Index || c.last != es[len(es)-1].Index {
		c.t.Errorf("the log has entries %d to %d", c.first, c.last)
	}
	for _, want := range es {
		var got raft.Log
		c.check(c.GetLog(want.Index, &got))
		if got.Term != want.Term || got.Type != want.Type || !bytes.Equal(got.Data, want.Data) {
			c.t.Errorf("entry %d has term %d, type %v and %d bytes", want.Index, got.Term, got.Type, len(got.Data))
		}
	}
}

// pairs returns the content of the store, with long values as their SHA-256.
func (c chunkedLog) pairs() (out []golden.Bytes) {
	it, err := c.l.db.NewIter(nil)
	c.check(err)
	for ok := it.First(); ok; ok = it.Next() {
		value := bytes.Clone(it.Value())
		if sum := sha256.Sum256(value); len(value) > 64 {
			value = sum[:]
		}
		out = append(out, golden.Bytes{Name: hex.EncodeToString(it.Key()), Data: value})
	}
	c.check(it.Close())
	return out
}

func commandOfSize(index, term uint64, size int) *raft.Log {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(index), byte(term)}).Read(data)
	return &raft.Log{Index: index, Term: term, AppendedAt: time.Unix(0, 5), Data: data}
}

func TestGoldenChunks(t *testing.T) {
	c := openChunkedLog(t, vfs.NewCrashableMem())
	c.check(c.StoreLog(commandOfSize(300, 2, chunkedMin+3)))
	golden.Check(t, "log2.golden", c.pairs()...)
}

func TestChunksWaitForTheFormatLevel(t *testing.T) {
	c := openChunkedLog(t, vfs.NewCrashableMem())
	c.level = func() replication.FormatLevel { return replication.Level1 }
	e := commandOfSize(1, 1, chunkedMin)
	c.check(c.StoreLog(e))
	if pairs := c.pairs(); len(pairs) != 2 || pairs[0].Data[7] != 1 {
		t.Errorf("the store has %v", pairs)
	}
	c.crash().holds(e)
}

func TestChunkedEntriesAreDurableAndDeletedWhole(t *testing.T) {
	c := openChunkedLog(t, vfs.NewCrashableMem())
	es := []*raft.Log{commandOfSize(1, 1, 20<<20+1), commandOfSize(2, 1, 9), commandOfSize(3, 1, chunkedMin)}
	c.check(c.StoreLogs(es[:2]))
	c.crash().holds(es[:2]...)
	c.check(c.storeAhead(es[2:], func() {}))
	c.holds(es...)
	c.awaitDisk(3)
	c.crash().holds(es...)
	c.check(errors.Join(c.DeleteRange(1, 1), c.DeleteRange(3, 3)))
	if c.crash().holds(es[1]); len(c.pairs()) != 2 {
		t.Errorf("%d keys are left", len(c.pairs()))
	}
}

func TestChunksWithoutTheirDescriptorAreNoEntry(t *testing.T) {
	c := openChunkedLog(t, vfs.NewCrashableMem())
	kept := commandOfSize(2, 1, 9)
	interrupted := []*raft.Log{commandOfSize(1, 1, chunkedMin), commandOfSize(3, 1, 2*chunkedMin)}
	c.check(c.writeChunks(interrupted, c.records(interrupted)))
	c.check(c.StoreLog(kept))
	c = c.crash()
	c.holds(kept)
	replacement := commandOfSize(3, 2, chunkedMin)
	c.check(c.StoreLog(replacement))
	c.crash().holds(kept, replacement)
}

func TestADamagedChunkIsNoticed(t *testing.T) {
	c := openChunkedLog(t, vfs.NewCrashableMem())
	c.check(c.StoreLog(commandOfSize(1, 1, chunkedMin)))
	c.check(c.l.db.Set(append(c.chunkPrefix(1, 1), 0, 0, 0, 0), make([]byte, chunkSize), pebble.Sync))
	if err := c.crash().GetLog(1, new(raft.Log)); !errors.Is(err, errDamagedLog) {
		t.Errorf("got %v", err)
	}
}
