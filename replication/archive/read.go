package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"sync"

	"golang.org/x/sync/semaphore"

	"graticule/internal/history"
	"graticule/replication"
	"graticule/replication/backup"
)

// Segments are small and many, so several are downloaded at once, within a bound on their bytes.
const (
	readAhead      = 16
	readAheadBytes = 32 << 20
)

// ErrMissing means that entries which are needed are not in the archive.
var ErrMissing = errors.New("the log is incomplete")

// Explain returns the error for a break.
func (a *Archive) Explain(b Break) error {
	if b.Gap {
		return fmt.Errorf("%w: transactions %d to %d were never archived, because the source could not upload them "+
			"before its log was trimmed", ErrMissing, b.First, b.Last)
	}
	return fmt.Errorf("%w: transactions %d to %d are missing, which the segment %s held (or several, from that one back)",
		ErrMissing, b.First, b.Last, a.locate(b.segmentName()))
}

func (a *Archive) download(ctx context.Context, s Segment) ([]byte, error) {
	r, err := a.tree.Get(ctx, a.path(s.segmentName()))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, a.Explain(Break{Span: s.Span})
	} else if err != nil {
		return nil, err
	}
	defer r.Close()
	file := bytes.NewBuffer(make([]byte, 0, min(s.Size, segmentMax)+bytes.MinRead))
	if _, err := file.ReadFrom(io.LimitReader(r, segmentMax)); err != nil {
		return nil, fmt.Errorf("read %s: %w", a.locate(s.segmentName()), err)
	}
	return file.Bytes(), nil
}

// Header reads the header of a segment, which needs no key.
func (a *Archive) Header(ctx context.Context, s Segment) (Header, error) {
	r, err := a.tree.Get(ctx, a.path(s.segmentName()))
	if err != nil {
		return Header{}, err
	}
	defer r.Close()
	h, err := readHeader(r)
	if err != nil {
		return h, fmt.Errorf("segment %s: %w", a.locate(s.segmentName()), err)
	}
	return h, nil
}

// Batch is what one segment adds to the log.
type Batch struct {
	Segment
	Level   replication.FormatLevel
	Entries []replication.Entry
}

// Read yields the entries of a chain that follow a mark. It verifies each segment and that it continues the one
// before, and ends with an error that names the first that does not.
func (a *Archive) Read(ctx context.Context, chain []Segment, after Mark, keys backup.Identities) iter.Seq2[Batch, error] {
	return func(yield func(Batch, error) bool) {
		i := 0
		for file, err := range a.downloads(ctx, chain) {
			var b Batch
			if err == nil {
				if b, err = a.continuation(chain[i], file, after, keys); err != nil {
					err = fmt.Errorf("segment %s: %w", a.locate(chain[i].segmentName()), err)
				}
			}
			if !yield(b, err) || err != nil {
				return
			}
			after = MarkOf(b.Entries[len(b.Entries)-1])
			i++
		}
	}
}

func (a *Archive) continuation(s Segment, file []byte, after Mark, keys backup.Identities) (Batch, error) {
	h, entries, err := decodeSegment(file, keys)
	switch {
	case err != nil:
		return Batch{}, err
	case h.History != a.History:
		return Batch{}, ErrOtherHistory
	case h.span() != s.Span || s.First > after.Index+1 || s.Last <= after.Index:
		return Batch{}, fmt.Errorf("%w: it holds transactions %d to %d", ErrDamaged, h.span().First, h.span().Last)
	}
	joint, known := h.Previous, after.Index-h.Previous.Index
	if known > 0 {
		joint = MarkOf(entries[known-1])
	}
	if joint.Contradicts(after) {
		return Batch{}, fmt.Errorf("%w: %w, and it follows another transaction %d", ErrOtherHistory, history.ErrDiverged, after.Index)
	}
	return Batch{s, h.Level, entries[known:]}, nil
}

// downloads yields the files of segments in order, or an error as the last thing.
func (a *Archive) downloads(ctx context.Context, segments []Segment) iter.Seq2[[]byte, error] {
	type result struct {
		file []byte
		err  error
	}
	weight := func(s Segment) int64 { return min(max(s.Size, readAheadBytes/readAhead), readAheadBytes) }
	return func(yield func([]byte, error) bool) {
		var workers sync.WaitGroup
		defer workers.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		room := semaphore.NewWeighted(readAheadBytes)
		var pending []chan result
		for i, s := range segments {
			for next := i + len(pending); next < len(segments) && room.TryAcquire(weight(segments[next])); next++ {
				done := make(chan result, 1)
				pending = append(pending, done)
				workers.Go(func() {
					file, err := a.download(ctx, segments[next])
					done <- result{file, err}
				})
			}
			r := <-pending[0]
			pending = pending[1:]
			room.Release(weight(s))
			if r.err == nil {
				r.err = context.Cause(ctx) // a folder does not look at it
			}
			if !yield(r.file, r.err) || r.err != nil {
				return
			}
		}
	}
}

// ReadBase passes the content of a base to read, and names the file in any error. progress, if set, is told of each
// piece that was downloaded.
func (a *Archive) ReadBase(ctx context.Context, b Base, keys backup.Identities, progress func(bytes int), read func(io.Reader) error) error {
	file, err := a.tree.Get(ctx, a.path(b.name()))
	if err != nil {
		return err
	}
	defer file.Close()
	source := &baseReader{ctx: ctx, r: file, progress: progress}
	plain, err := keys.Decrypt(source)
	if err == nil {
		err = read(plain)
	}
	if err != nil && source.err != nil { // the reader of the format would call that damage
		err = source.err
	}
	if err != nil {
		return fmt.Errorf("base %s: %w", a.locate(b.name()), err)
	}
	return nil
}

type baseReader struct {
	ctx      context.Context
	r        io.Reader
	progress func(int)
	err      error
}

func (b *baseReader) Read(p []byte) (n int, err error) {
	if err = context.Cause(b.ctx); err == nil {
		n, err = b.r.Read(p)
	}
	if err != nil && err != io.EOF {
		b.err = err
	}
	if b.progress != nil {
		b.progress(n)
	}
	return n, err
}
