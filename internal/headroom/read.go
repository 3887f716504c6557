package headroom

import (
	"errors"
	"io"
)

// ErrNoRoom means that the process has too little memory now.
var ErrNoRoom = errors.New("not enough free memory")

const blockSize = 1 << 20

// ReadAll is io.ReadAll for a request that may be refused. It stops with ErrNoRoom when a large one does not fit twice.
func ReadAll(r io.Reader) ([]byte, error) {
	first, err := io.ReadAll(io.LimitReader(r, blockSize))
	if err != nil || len(first) < blockSize {
		return first, err
	}
	blocks, size := [][]byte{first}, len(first)
	for err == nil {
		if size >= largeMin && !makeRoom(size+2*blockSize) {
			return nil, ErrNoRoom
		}
		block := make([]byte, 0, blockSize)
		for err == nil && len(block) < blockSize { // io.ReadFull would report the end like a broken stream
			var n int
			n, err = r.Read(block[len(block):blockSize])
			block = block[:len(block)+n]
		}
		blocks, size = append(blocks, block), size+len(block)
	}
	if err != io.EOF { //nolint:errorlint // a wrapped EOF is a failure
		return nil, err
	}
	all := allocate(size, func(int64) bool { return false })
	if all == nil {
		return nil, ErrNoRoom
	}
	all = all[:0]
	for _, block := range blocks {
		all = append(all, block...)
	}
	return all, nil
}
