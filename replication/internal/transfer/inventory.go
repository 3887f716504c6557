package transfer

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

const (
	blockSize    = 256 << 10
	idSize       = 16
	idsPerBatch  = 16      // small, so that batches also show that a receiver with a slow disk is alive
	inventoryMax = 4 << 20 // blocks a sender remembers, 1 TiB; any beyond are sent again
)

// blockID identifies the content of a block at its place.
type blockID [idSize]byte

func identify(name string, offset int64, data []byte) blockID {
	h := sha256.New()
	h.Write(binary.BigEndian.AppendUint64(append([]byte(name), 0), uint64(offset)))
	h.Write(data)
	return blockID(h.Sum(nil))
}

// Inventory is the set of blocks that a receiver has. Nil is empty.
type Inventory map[blockID]struct{}

// Add takes a batch made by List.
func (v Inventory) Add(batch []byte) error {
	if len(batch)%idSize != 0 {
		return fmt.Errorf("%w: an inventory of %d bytes", ErrMalformed, len(batch))
	}
	for id := range slices.Chunk(batch, idSize) {
		if len(v) < inventoryMax {
			v[blockID(id)] = struct{}{}
		}
	}
	return nil
}

func (v Inventory) has(name string, offset int64, data []byte) bool {
	if len(v) == 0 {
		return false
	}
	_, ok := v[identify(name, offset, data)]
	return ok
}

// List calls send with non-empty batches that identify the blocks in dir, which need not exist. It hashes what is on
// disk, so blocks torn by a crash are simply sent again.
func List(dir string, send func(batch []byte) error) error {
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("list partial copy: %w", err)
	}
	block := make([]byte, blockSize)
	for _, f := range files {
		if !f.Type().IsRegular() {
			continue
		}
		if err := listFile(filepath.Join(dir, f.Name()), block, send); err != nil {
			return fmt.Errorf("list partial copy: %w", err)
		}
	}
	return nil
}

func listFile(path string, block []byte, send func([]byte) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	var batch []byte
	for offset, end := int64(0), false; !end; offset += blockSize {
		n, err := f.ReadAt(block, offset)
		if end = errors.Is(err, io.EOF); err != nil && !end {
			return err
		}
		if n > 0 {
			id := identify(filepath.Base(path), offset, block[:n])
			batch = append(batch, id[:]...)
		}
		if len(batch) == idsPerBatch*idSize || end && len(batch) > 0 {
			if err := send(batch); err != nil {
				return err
			}
			batch = nil
		}
	}
	return nil
}
