package stream

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

const checkpointSize = 4 << 20

// bulkySource takes long to make a large checkpoint.
type bulkySource struct{ *source }

func newBulkySource() bulkySource {
	s := &source{first: 5}
	s.append(10)
	return bulkySource{s}
}

func (b bulkySource) Checkpoint(dir string) (replication.Position, error) {
	time.Sleep(2 * silenceMax)
	at, err := b.source.Checkpoint(dir)
	return at, errors.Join(err, os.WriteFile(filepath.Join(dir, "data"), make([]byte, checkpointSize), 0o600))
}

// slowLink carries 16 KiB a second, and breaks after limit bytes.
type slowLink struct {
	net.Conn
	limit int
}

func (s *slowLink) Write(b []byte) (int, error) {
	for chunk := range slices.Chunk(b, 16<<10) {
		time.Sleep(time.Duration(len(chunk)) * time.Second >> 14)
		if s.limit -= len(chunk); s.limit < 0 {
			return 0, io.ErrClosedPipe
		}
		if _, err := s.Conn.Write(chunk); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

// startFeed runs r, fed by src over links that break after limit bytes, until the test ends.
func startFeed(t *testing.T, r *Receiver, src Source, limit int) *Receiver {
	var wg sync.WaitGroup
	dir := t.TempDir()
	r.Machine, r.Dir, r.Logger = &counter{t: t}, t.TempDir(), slog.New(slog.DiscardHandler)
	r.Dial = func(ctx context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		wg.Go(func() {
			_ = Serve(ctx, &slowLink{far, limit}, src, dir, &Progress{}, nil)
			_ = far.Close()
		})
		return near, nil
	}
	wg.Go(func() { r.Run(t.Context()) })
	t.Cleanup(wg.Wait)
	return r
}

func expectLoaded(t *testing.T, r *Receiver, index uint64, within time.Duration) {
	t.Helper()
	time.Sleep(within)
	if at := r.Machine.Applied().Index; at != index || r.Copying().Active {
		t.Errorf("the replica is at %d of %d, copying: %#v", at, index, r.Copying())
	}
}

func TestCheckpointOutlastsTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		expectLoaded(t, startFeed(t, &Receiver{}, newBulkySource(), 2*checkpointSize), 10, 5*time.Minute)
	})
}

func TestCheckpointResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src := newBulkySource()
		r := startFeed(t, &Receiver{Level: replication.SupportedLevel}, src, checkpointSize/3)
		time.Sleep(150 * time.Second)
		if p := r.Copying(); !p.Active || !r.Interrupted() || p.Percent < 35 || p.Percent > 60 || p.TotalBytes < checkpointSize {
			t.Errorf("progress midway: %#v", p)
		}
		src.append(5) // the next attempt gets a newer checkpoint
		expectLoaded(t, r, 15, 4*time.Minute)
	})
}

func TestLargeFrameOutlastsTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src := &source{first: 1}
		src.append(20_000)
		r := startFeed(t, &Receiver{}, src, checkpointSize)
		if time.Sleep(2 * silenceMax); !r.Copying().Active {
			t.Error("a replica that loads from the log does not say so")
		}
		expectLoaded(t, r, 20_000, time.Minute)
	})
}

func TestLevel1SubscribesWithAPlainHello(t *testing.T) {
	var sent bytes.Buffer
	r := &Receiver{Machine: &counter{t: t}, Level: func() replication.FormatLevel { return replication.Level1 }}
	if err := r.subscribe(&sent); err != nil || !bytes.Equal(sent.Bytes(), appendFrame(nil, frameHello, make([]byte, 8))) {
		t.Errorf("sent %x (%v)", sent.Bytes(), err)
	}
}

func TestGoldenLevel2Frames(t *testing.T) {
	golden.Check(t, "level2.golden",
		golden.Bytes{Name: "inventory", Data: appendFrame(nil, frameInventory, []byte("a 16-byte block."))},
		golden.Bytes{Name: "delta", Data: appendFrame(nil, frameDelta, []byte{0, 0, 0, 1, 0, 0, 0, 0})})
}

func TestRepeatedFailuresWarnOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		r := &Receiver{Logger: slog.New(slog.NewTextHandler(&out, nil))}
		r.Dial = func(context.Context) (net.Conn, error) { return nil, io.ErrClosedPipe }
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second)
		defer cancel()
		if r.Run(ctx); strings.Count(out.String(), "WARN") != 2 {
			t.Errorf("logged:\n%s", &out)
		}
	})
}
