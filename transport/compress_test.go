package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"testing/iotest"

	"graticule/internal/testing/golden"
)

func TestCompressedStreamsAreCounted(t *testing.T) {
	text := bytes.Repeat([]byte("a property value that repeats. "), 30_000)
	for _, compress := range []bool{false, true} {
		a, _ := listen(t, "a")
		b, _ := listen(t, "b")
		a.CompressTo(func(string) bool { return compress })
		b.Handle(Commit, func(_ context.Context, _ []byte, c Conn) {
			all, _ := io.ReadAll(c)
			_, _ = c.Write(all)
			_ = c.Close()
		})
		c, err := a.Dial(t.Context(), b.Addr(), "b", Commit, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Write(text)
		if err := errors.Join(err, c.CloseWrite()); err != nil {
			t.Fatal(err)
		}
		if echo, err := io.ReadAll(c); err != nil || !bytes.Equal(echo, text) {
			t.Errorf("%d of %d bytes came back (%v)", len(echo), len(text), err)
		}
		_ = a.Close() // the count outlives the connection
		for _, n := range []uint64{a.Traffic()["b"].Sent, a.Traffic()["b"].Received} {
			if n == 0 || compress != (n < uint64(len(text)/10)) {
				t.Errorf("compress %t: %d bytes travelled for %d", compress, n, len(text))
			}
		}
	}
}

var testCodec recordCodec

func recordsOf(r io.Reader) *records {
	return &records{codec: &testCodec, stream: struct {
		io.Reader
		io.Writer
	}{Reader: r}}
}

func TestRecordsOfAnySize(t *testing.T) {
	for _, size := range []int{1, compressMin - 1, compressMin, 1025, recordMax - 1, recordMax, recordMax + 1, 3 * recordMax} {
		for _, noisy := range []int{0, size / 2, size} {
			data, wire := make([]byte, size), new(bytes.Buffer)
			_, _ = rand.NewChaCha8([32]byte{}).Read(data[:noisy])
			if _, err := (&records{codec: &testCodec, stream: wire}).Write(data); err != nil || wire.Len() > size+3*recordHeader {
				t.Fatalf("%d bytes became %d (%v)", size, wire.Len(), err)
			}
			if _, err := io.ReadAll(recordsOf(bytes.NewReader(wire.Bytes()[:wire.Len()-1]))); err == nil {
				t.Errorf("%d bytes: a truncated stream ends cleanly", size)
			}
			r := recordsOf(iotest.TimeoutReader(iotest.HalfReader(wire)))
			_, timeout := r.Read(make([]byte, 1))
			if got, err := io.ReadAll(r); timeout == nil || err != nil || !bytes.Equal(got, data) {
				t.Errorf("%d bytes were read as %d (%v after %v)", size, len(got), err, timeout)
			}
		}
	}
}

func TestGoldenRecords(t *testing.T) {
	var wire bytes.Buffer
	parts := [][]byte{[]byte("short"), bytes.Repeat([]byte("ab"), 500)}
	for _, part := range parts {
		_, _ = (&records{codec: &testCodec, stream: &wire}).Write(part)
	}
	stored := golden.Check(t, "records.golden", golden.Bytes{Name: "records", Data: wire.Bytes()})
	if got, err := io.ReadAll(recordsOf(bytes.NewReader(stored[0].Data))); err != nil || !bytes.Equal(got, bytes.Join(parts, nil)) {
		t.Errorf("read %q (%v)", got, err)
	}
}

func FuzzRecords(f *testing.F) {
	encoder := testCodec.open().encoder
	for _, size := range []int{recordMax, 4 * recordMax} {
		packed := encoder.EncodeAll(make([]byte, size), nil)
		f.Add(append([]byte{recordPacked >> 16, 0, byte(len(packed))}, packed...))
	}
	f.Fuzz(func(t *testing.T, wire []byte) {
		for r := recordsOf(bytes.NewReader(wire)); r.next() == nil; {
			if len(r.plain) > recordMax {
				t.Fatalf("a record expands to %d bytes", len(r.plain))
			}
		}
	})
}
