package archive

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"strings"

	"graticule/replication"
	"graticule/replication/backup"
)

// KeysOf returns Base.Keys for a set of recipients.
func KeysOf(recipients []string) uint32 {
	return crc32.ChecksumIEEE([]byte(strings.Join(slices.Sorted(slices.Values(recipients)), ",")))
}

// PutSegment stores the entries that follow a segment, or a header that stands for a base, and returns the new header
// and file.
func (a *Archive) PutSegment(
	ctx context.Context, tail Header, entries []replication.Entry, to backup.Recipients,
) (Header, Segment, error) {
	h := Header{History: a.History, Level: tail.Level, Previous: tail.Last, Time: tail.Time}
	for i, e := range entries {
		if want := tail.Last.Index + 1 + uint64(i); e.Index != want {
			return tail, Segment{}, fmt.Errorf("the log gave entry %d in place of %d", e.Index, want)
		}
		if env, err := replication.DecodeEnvelope(e.Data); err == nil && env.History != 0 { // the uploader's catalog may lag
			h.Level = max(h.Level, replication.Level4)
		}
		if nanos, ok := commitTime(e); ok {
			h.Time = max(h.Time, nanos)
		}
	}
	h.Last = MarkOf(entries[len(entries)-1])
	file, err := encodeSegment(h, entries, to)
	if err == nil {
		err = a.tree.Write(ctx, a.path(h.span().segmentName()), file)
	}
	if err != nil {
		return tail, Segment{}, err
	}
	return h, Segment{Span: h.span(), Size: int64(len(file))}, nil
}

// PutHead records that a segment was stored, so that its loss is noticed even if it is the last.
func (a *Archive) PutHead(ctx context.Context, s Span) error {
	return a.tree.Write(ctx, a.path(headFile), []byte(s.segmentName()+"\n"))
}

// Probe returns an error unless the archive can be written.
func (a *Archive) Probe(ctx context.Context) error {
	return a.tree.Write(ctx, a.path(probeFile), []byte("written after an outage\n"))
}

// PutGap records that entries will never be archived.
func (a *Archive) PutGap(ctx context.Context, s Span) error {
	return a.tree.Write(ctx, a.path(fmt.Sprintf(gapName, s.First, s.Last)), []byte("these transactions were not archived\n"))
}

// PutHash records a content hash.
func (a *Archive) PutHash(ctx context.Context, h Hash) error {
	return a.tree.Write(ctx, a.path(h.name()), fmt.Appendf(nil, "%x\n", h.Sum))
}

// PutBase stores the backup that write produces, and returns b with its size.
func (a *Archive) PutBase(ctx context.Context, b Base, to backup.Recipients, write func(io.Writer) error) (Base, error) {
	r, w := io.Pipe()
	written := make(chan error, 1)
	counted := &counter{add: func(n int) { b.Size += int64(n) }}
	name := a.path(b.name())
	go func() {
		encrypted, err := to.Encrypt(io.MultiWriter(w, counted))
		if err == nil {
			if err = write(encrypted); err == nil {
				err = encrypted.Close()
			}
		}
		w.CloseWithError(err)
		written <- err
	}()
	err := a.tree.Put(ctx, name, r)
	r.CloseWithError(err)
	if cause := <-written; err == nil {
		err = cause
	}
	return b, err
}

type counter struct{ add func(n int) }

func (c *counter) Write(p []byte) (int, error) {
	c.add(len(p))
	return len(p), nil
}

// Delete removes the files that Contents.Split calls expired. Bases go first: an interruption then leaves none
// without its log.
func (a *Archive) Delete(ctx context.Context, expired Contents) error {
	var names []string
	for _, b := range expired.Bases {
		names = append(names, b.name())
	}
	for _, s := range expired.Segments {
		names = append(names, s.segmentName())
	}
	for _, h := range expired.Hashes {
		names = append(names, h.name())
	}
	for _, s := range expired.Gaps {
		names = append(names, fmt.Sprintf(gapName, s.First, s.Last))
	}
	for _, name := range names {
		if err := errors.Join(ctx.Err(), a.tree.Delete(ctx, a.path(name))); err != nil {
			return err
		}
	}
	return nil
}

// Tail returns where the log goes on: the header of the last segment, or one that stands for a later gap or, without
// any segment, for the newest base. It returns false for an empty archive, and lists only the end of the log.
func (a *Archive) Tail(ctx context.Context) (tail Header, ok bool, err error) {
	if tail, ok, err = a.lastHeader(ctx); err != nil {
		return tail, false, err
	}
	gaps, err := a.Gaps(ctx)
	for _, gap := range gaps {
		if gap.Last > tail.Last.Index {
			tail.Last, ok = Mark{Index: gap.Last}, true
		}
	}
	if ok || err != nil {
		return tail, ok, err
	}
	bases, err := a.Bases(ctx)
	if len(bases) == 0 {
		return tail, false, err
	}
	newest := bases[len(bases)-1]
	return Header{Last: Mark{Index: newest.Index}, Time: newest.Time.UnixNano()}, true, err
}

func (a *Archive) lastHeader(ctx context.Context) (_ Header, ok bool, _ error) {
	head, err := a.Head(ctx)
	if err != nil && !errors.Is(err, ErrDamaged) { // the next segment replaces it
		return Header{}, false, err
	}
	segments, err := a.Segments(ctx, max(head.Last, 1)-1)
	if err == nil && len(segments) == 0 && head.Last > 1 {
		segments, err = a.Segments(ctx, 0)
	}
	if err != nil || len(segments) == 0 {
		return Header{}, false, err
	}
	last := segments[len(segments)-1]
	file, err := a.download(ctx, last)
	var h Header
	if err == nil {
		h, _, err = verifySegment(file)
	}
	if errors.Is(err, ErrDamaged) { // writing it again mends it, if the log still has its entries
		return Header{Last: Mark{Index: last.First - 1}}, true, nil
	}
	return h, err == nil, err
}
