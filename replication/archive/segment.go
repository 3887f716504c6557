package archive

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/klauspost/compress/zstd"

	"graticule/internal/history"
	"graticule/replication"
	"graticule/replication/backup"
)

const (
	segmentMagic   = "GRATALOG"
	segmentVersion = 1
	headerMax      = 4 << 10

	// SegmentBytes is how many bytes of entries a segment should hold at most. The last entry may exceed it.
	SegmentBytes = 8 << 20
	segmentMax   = 2*SegmentBytes + 2*replication.EntryMax
)

// ErrDamaged means that a file of the archive was cut off or changed.
var ErrDamaged = errors.New("the file is damaged")

// Mark identifies a log entry, so that two logs that have diverged are told apart.
type Mark struct {
	Index  uint64 `json:"index"`
	Term   uint64 `json:"term"`
	Digest string `json:"digest,omitempty"` // of its data; empty where only a base stands for the entry
}

// MarkOf returns the mark of an entry.
func MarkOf(e replication.Entry) Mark {
	return MarkAt(history.At(e.Index, e.Term, history.DigestOf(e.Data)))
}

// MarkAt returns the mark of a history's last entry.
func MarkAt(h history.History) Mark {
	m := Mark{Index: h.Index, Term: h.Term}
	if h.Digest != 0 {
		m.Digest = fmt.Sprintf("%016x", h.Digest)
	}
	return m
}

// History returns what the mark tells of its log.
func (m Mark) History() history.History {
	digest, err := strconv.ParseUint(m.Digest, 16, 64)
	if err != nil && m.Digest != "" { // it must not pass for unknown
		digest = history.DigestOf([]byte(m.Digest))
	}
	return history.At(m.Index, m.Term, digest)
}

// Contradicts reports whether two marks of one index are known to be of different entries.
func (m Mark) Contradicts(other Mark) bool {
	m.Index, other.Index = 1, 1
	return history.Compare(m.History(), other.History()).Relation == history.Diverged
}

// Header describes a segment. It is not encrypted: an uploader has no secret key, and must know where to go on.
type Header struct {
	History  string                  `json:"history"`
	Level    replication.FormatLevel `json:"level"` // of the source's cluster
	Previous Mark                    `json:"previous"`
	Last     Mark                    `json:"last"`
	Time     int64                   `json:"time"` // of the newest commit up to Last, in Unix nanoseconds
}

func (h Header) span() Span { return Span{h.Previous.Index + 1, h.Last.Index} }

// commitTime returns the time of an entry that is a commit.
func commitTime(e replication.Entry) (nanos int64, ok bool) {
	env, err := replication.DecodeEnvelope(e.Data)
	return env.Time, err == nil && env.Kind == replication.KindChangeset && env.Term == e.Term
}

// AppendEntries encodes consecutive entries without their indexes.
func AppendEntries(dst []byte, entries []replication.Entry) []byte {
	for _, e := range entries {
		dst = binary.AppendUvarint(binary.AppendUvarint(dst, e.Term), uint64(len(e.Data)))
		dst = append(dst, e.Data...)
	}
	return dst
}

// DecodeEntries decodes what AppendEntries wrote. The entries share b.
func DecodeEntries(b []byte, first uint64) (entries []replication.Entry, _ error) {
	for len(b) > 0 {
		term, n := binary.Uvarint(b)
		if n <= 0 {
			return nil, ErrDamaged
		}
		size, m := binary.Uvarint(b[n:])
		if m <= 0 || size > uint64(len(b)-n-m) {
			return nil, ErrDamaged
		}
		b = b[n+m:]
		entries = append(entries, replication.Entry{Term: term, Index: first + uint64(len(entries)), Data: b[:size:size]})
		b = b[size:]
	}
	return entries, nil
}

// The codecs are made for each segment, which costs little beside its request. Their options are valid, so neither
// constructor fails.

func compressor() *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(1<<20), zstd.WithEncoderCRC(false), zstd.WithLowerEncoderMem(true))
	return e
}

func decompressor() *zstd.Decoder {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(segmentMax))
	return d
}

func encodeSegment(h Header, entries []replication.Entry, to backup.Recipients) ([]byte, error) {
	text, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	size := 0
	for _, e := range entries {
		size += len(e.Data) + 8
	}
	body := compressor().EncodeAll(AppendEntries(make([]byte, 0, size), entries), nil)
	head := binary.BigEndian.AppendUint32(append([]byte(segmentMagic), segmentVersion), uint32(len(text)))
	file := bytes.NewBuffer(append(head, text...))
	file.Grow(len(body) + len(body)/1024 + headerMax)
	w, err := to.Encrypt(file)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(body)
	if err = errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	sum := sha256.Sum256(file.Bytes())
	return append(file.Bytes(), sum[:]...), nil
}

// readHeader reads the start of a segment, without verifying it.
func readHeader(r io.Reader) (h Header, _ error) {
	read := func(b []byte) error {
		_, err := io.ReadFull(r, b)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return ErrDamaged
		}
		return err
	}
	var head [len(segmentMagic) + 1 + 4]byte
	if err := read(head[:]); err != nil {
		return h, err
	}
	size := binary.BigEndian.Uint32(head[len(segmentMagic)+1:])
	if string(head[:len(segmentMagic)]) != segmentMagic || size > headerMax {
		return h, ErrDamaged
	}
	if v := head[len(segmentMagic)]; v != segmentVersion {
		return h, fmt.Errorf("segment of version %d: %w", v, replication.ErrNewer)
	}
	text := make([]byte, size)
	if err := read(text); err != nil {
		return h, err
	}
	if json.Unmarshal(text, &h) != nil {
		return h, ErrDamaged
	}
	return h, nil
}

// verifySegment returns the header of a whole file, and its encoded entries.
func verifySegment(file []byte) (h Header, body *bytes.Reader, err error) {
	end := len(file) - sha256.Size
	if end < 0 || sha256.Sum256(file[:end]) != [sha256.Size]byte(file[end:]) {
		return h, nil, ErrDamaged
	}
	body = bytes.NewReader(file[:end])
	h, err = readHeader(body)
	return h, body, err
}

func decodeSegment(file []byte, keys backup.Identities) (Header, []replication.Entry, error) {
	h, body, err := verifySegment(file)
	if err != nil {
		return h, nil, err
	}
	compressed := bytes.NewBuffer(make([]byte, 0, body.Len()+bytes.MinRead))
	plain, err := keys.Decrypt(body)
	if err != nil {
		return h, nil, err
	}
	if _, err := compressed.ReadFrom(plain); err != nil {
		return h, nil, fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	raw, err := decompressor().DecodeAll(compressed.Bytes(), nil)
	if err != nil {
		return h, nil, fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	entries, err := DecodeEntries(raw, h.Previous.Index+1)
	if err != nil || len(entries) == 0 || MarkOf(entries[len(entries)-1]) != h.Last {
		return h, nil, ErrDamaged
	}
	return h, entries, nil
}
