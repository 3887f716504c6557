package catalog

import (
	"context"
	"crypto/sha256"
	"encoding/json"
)

// ChecksumAt waits until index is applied and returns the SHA-256 of the state there. The catalog keeps no earlier
// states, so the error is ErrChanged if it has moved on.
func (m *Machine) ChecksumAt(ctx context.Context, index uint64) ([32]byte, error) {
	if err := m.WaitApplied(ctx, index); err != nil {
		return [32]byte{}, err
	}
	state, at := m.Basis()
	if at != index {
		return [32]byte{}, ErrChanged
	}
	b, err := json.Marshal(state)
	return sha256.Sum256(b), err
}
