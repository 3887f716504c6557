package clusterkey

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"os"

	"graticule/internal/durable"
)

// builtInPolicy says what a server without a secret makes of the built-in key.
type builtInPolicy string

const (
	accepted  builtInPolicy = "accepted"
	refused   builtInPolicy = "refused"
	undecided builtInPolicy = "undecided" // while joining: trusted in servers that this one dials
)

// state is the content of the key file (docs/format/cluster-key.md). The zero value means that there is none.
type state struct {
	builtIn builtInPolicy
	seed    string // raw bytes derived from the password
}

func (s state) encode() []byte {
	line := fmt.Appendf(nil, "1 %s %x", s.builtIn, s.seed)
	return fmt.Appendf(line, "\n%08x\n", crc32.ChecksumIEEE(line))
}

func (s state) write(file string) error {
	if err := durable.Replace(file, s.encode(), 0o600); err != nil {
		return fmt.Errorf("store the cluster key: %w", err)
	}
	return nil
}

func decodeState(b []byte) (s state, ok bool) {
	_, err := fmt.Sscanf(string(b), "1 %s %x", &s.builtIn, &s.seed)
	known := s.builtIn == accepted || s.builtIn == refused || s.builtIn == undecided
	return s, err == nil && known && len(s.seed) == seedSize && bytes.Equal(b, s.encode())
}

func readState(file string) (state, error) {
	b, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return state{}, nil
	}
	if err != nil {
		return state{}, fmt.Errorf("read the cluster key: %w", err)
	}
	s, ok := decodeState(b)
	if !ok {
		return state{}, fmt.Errorf("%s is damaged or of a newer version: copy it from another server of the cluster, "+
			"or set server.cluster.secret", file)
	}
	return s, nil
}
