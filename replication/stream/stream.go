package stream

import (
	"context"
	"io"
	"time"

	"graticule/replication"
)

const (
	batchBytes   = 1 << 20
	markInterval = time.Second
	silenceMax   = 5 * markInterval // after which a subscriber gives its source up
	bufferSize   = 256 << 10
	retryMin     = 50 * time.Millisecond
	retryMax     = 2 * time.Second
)

// Source is what a Sender needs of a copy that has the log.
type Source interface {
	Committed() uint64
	WaitCommitted(ctx context.Context, index uint64) error
	Entries(from uint64, maxBytes int) ([]replication.Entry, error)
	Checkpoint(dir string) (replication.Position, error)
}

// Observer hears how long an entry took to ship, or to apply at a secondary;
// nil means nobody listens. It must not block.
type Observer func(e replication.Entry, began, ended time.Time)

func (o Observer) saw(entries []replication.Entry, began time.Time) {
	if o == nil {
		return
	}
	ended := time.Now()
	for _, e := range entries {
		o(e, began, ended)
	}
}

type frameWriter struct{ w io.Writer }

func (f frameWriter) Write(b []byte) (int, error) {
	if _, err := f.w.Write(appendFrame(nil, frameBytes, b)); err != nil {
		return 0, err
	}
	return len(b), nil
}

// frameReader joins frameBytes into a stream that ends with the empty one.
type frameReader struct {
	r    io.Reader
	rest []byte
	end  bool
}

func (f *frameReader) Read(b []byte) (int, error) {
	for len(f.rest) == 0 {
		if f.end {
			return 0, io.EOF
		}
		kind, body, err := readFrame(f.r)
		if err != nil {
			return 0, err
		}
		if kind != frameBytes {
			return 0, ErrBadFrame
		}
		f.rest, f.end = body, len(body) == 0
	}
	n := copy(b, f.rest)
	f.rest = f.rest[n:]
	return n, nil
}
