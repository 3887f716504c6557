package backup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"syscall"
	"time"

	"graticule/internal/durable"
	"graticule/replication"
)

// ErrNoBackup means that something else was read than a whole backup.
var ErrNoBackup = errors.New("this is no whole backup: it was cut off, changed, or is another kind of file")

// Meta tells what a backup holds.
type Meta struct {
	Database string               `json:"database"` // its name then
	ID       string               `json:"id"`
	Position replication.Position `json:"position"`
	Time     time.Time            `json:"time"`    // of the last entry in it, by the leader's clock
	Version  string               `json:"version"` // of the server that wrote it
}

// FileName gives the name of a file for a backup that is made now.
func (m *Meta) FileName(now time.Time) string {
	return fmt.Sprintf("%s-%s.backup", m.Database, now.UTC().Format("2006-01-02T15-04-05"))
}

const (
	magic   = "GRATBKUP"
	version = 1
	metaMax = 1 << 20 // bytes
)

// Write writes the files of dir, a checkpoint of a store, as a backup. It fails at a table that is damaged.
func Write(w io.Writer, m Meta, dir string) error {
	text, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("describe backup: %w", err)
	}
	sum := sha256.New()
	out := bufio.NewWriterSize(io.MultiWriter(w, sum), 256<<10)
	head := binary.BigEndian.AppendUint32(append([]byte(magic), version), uint32(len(text)))
	if _, err := out.Write(append(head, text...)); err != nil {
		return fmt.Errorf("write backup: %w", err)
	}
	if err := replication.Pack(out, dir); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("write backup: %w", err)
	}
	if _, err := w.Write(sum.Sum(nil)); err != nil {
		return fmt.Errorf("write backup: %w", err)
	}
	return nil
}

// Read unpacks a backup into dir, which it makes; when it fails it may leave a part of it.
func Read(r io.Reader, dir string) (Meta, error) {
	return read(r, func(files io.Reader) error { return replication.Unpack(files, dir) })
}

func read(r io.Reader, unpack func(files io.Reader) error) (m Meta, err error) {
	buffered := bufio.NewReaderSize(r, 256<<10)
	sum := sha256.New()
	in := io.TeeReader(buffered, sum)
	if m, err = ReadMeta(in); err != nil {
		return m, err
	}
	if err := unpack(in); errors.Is(err, durable.ErrDamaged) {
		return m, fmt.Errorf("%w: %w", ErrNoBackup, err)
	} else if errors.Is(err, syscall.ENOSPC) { // says nothing about the backup
		return m, err
	} else if err != nil {
		return m, errors.Join(ErrNoBackup, err)
	}
	want := sum.Sum(nil)
	got, err := io.ReadAll(buffered)
	if err != nil || !bytes.Equal(got, want) {
		return m, ErrNoBackup
	}
	return m, nil
}

// ReadMeta reads only the header of a backup. It does not verify the checksum.
func ReadMeta(in io.Reader) (m Meta, err error) {
	var head [len(magic) + 1 + 4]byte
	if _, err := io.ReadFull(in, head[:]); err != nil || string(head[:len(magic)]) != magic {
		if string(head[:]) == ageMagic[:len(head)] {
			return m, ErrEncrypted
		}
		if neo4jArchive(head[:]) {
			return m, errNeo4jArchive{}
		}
		return m, ErrNoBackup
	}
	if v := head[len(magic)]; v != version {
		return m, fmt.Errorf("backup of version %d: %w", v, replication.ErrNewer)
	}
	size := binary.BigEndian.Uint32(head[len(magic)+1:])
	if size > metaMax {
		return m, ErrNoBackup
	}
	text := make([]byte, size)
	if _, err := io.ReadFull(in, text); err != nil {
		return m, ErrNoBackup
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, ErrNoBackup
	}
	return m, nil
}
