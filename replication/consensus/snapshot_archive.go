package consensus

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"hash/crc64"
	"io"
	"os"
	"path/filepath"

	"graticule/internal/durable"
	"graticule/replication"
)

// The files of a snapshot below format level 3, as raft.FileSnapshotStore reads and writes them.
const (
	archiveFile = "state.bin"
	archiveMeta = "meta.json"
)

var errChecksum = errors.New("it does not match its checksum")

func archiveHash() hash.Hash64 { return crc64.New(crc64.MakeTable(crc64.ECMA)) }

func (snap *storedSnapshot) readArchiveMeta() error {
	path := filepath.Join(snap.dir, archiveMeta)
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, snap); err != nil {
		return &durable.FileError{Path: path, Err: err}
	}
	return nil
}

func (snap *storedSnapshot) verifyArchive() error {
	sum := archiveHash()
	size, err := hashFile(sum, snap.content())
	if err == nil && (size != snap.Size || !bytes.Equal(sum.Sum(nil), snap.CRC)) {
		return &durable.FileError{Path: snap.content(), Err: errChecksum}
	}
	return err
}

func hashFile(sum hash.Hash, path string) (int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	size, err := io.Copy(sum, f)
	return size, errors.Join(err, f.Close())
}

// pack writes the checkpoint in dir as an archive, if that leaves the minimum of free space.
func (k *snapshotSink) pack(dir string) error {
	files, err := listFiles(dir)
	if err != nil {
		return err
	}
	if err := k.store.room.Fits(archiveSize(files)); err != nil {
		return fmt.Errorf("copy the store: %w", err)
	}
	return replication.Pack(k, dir)
}

type archiveWriter struct {
	*bufio.Writer
	file *os.File
	sum  hash.Hash64
}

func newArchiveWriter(path string) (*archiveWriter, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	sum := archiveHash()
	return &archiveWriter{Writer: bufio.NewWriterSize(io.MultiWriter(f, sum), 64<<10), file: f, sum: sum}, nil
}

// finish makes the archive and its metadata durable.
func (w *archiveWriter) finish(snap *storedSnapshot) (err error) {
	if err = w.Flush(); err == nil {
		snap.Size, err = w.file.Seek(0, io.SeekCurrent)
	}
	if err = errors.Join(err, w.file.Sync(), w.file.Close()); err != nil {
		return err
	}
	snap.CRC = w.sum.Sum(nil)
	meta, err := json.Marshal(snap)
	if err != nil {
		return err
	}
	return durable.Replace(filepath.Join(snap.dir, archiveMeta), meta, 0o600)
}
