package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"graticule/internal/durable"
	"graticule/internal/history"
	"graticule/internal/waiter"
	"graticule/replication"
)

// Machine is this server's copy of the system database.
type Machine struct {
	dir     string
	mu      sync.Mutex
	now     atomic.Pointer[versioned]
	applied waiter.Waiter
}

// fileVersion is the version of the file's format (docs/format/catalog.md).
const fileVersion = 3

type versioned struct {
	Version  int                  `json:"version"`
	Position replication.Position `json:"position"`
	State    *State               `json:"state"`
	Last     history.History      `json:"last,omitzero"` // the last entry with data, from format level 4 on
	changed  chan struct{}
}

const fileName = "catalog.json"

// ErrDamaged means that the file of the catalog is not as it was written.
var ErrDamaged = errors.New("the file is damaged")

// Open opens the copy in dir, making an empty one if there is none. Beside
// ErrDamaged it gives an empty copy: the log, or other servers, have all of it.
func Open(dir string) (*Machine, error) {
	if err := durable.Folder(dir); err != nil {
		return nil, fmt.Errorf("make catalog folder: %w", err)
	}
	m := &Machine{dir: dir}
	err := m.load()
	if errors.Is(err, ErrDamaged) {
		m.publish(empty())
		return m, fmt.Errorf("%w: %s", err, filepath.Join(dir, fileName))
	}
	return m, err
}

func empty() *versioned { return &versioned{State: newState(), changed: make(chan struct{})} }

func (m *Machine) load() error {
	v := empty()
	b, err := os.ReadFile(filepath.Join(m.dir, fileName))
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return fmt.Errorf("read catalog: %w", err)
	default:
		if err := unseal(b, v); err != nil {
			return fmt.Errorf("read catalog: %w", err)
		}
		if v.Version > fileVersion {
			return fmt.Errorf("read catalog of version %d: %w", v.Version, replication.ErrNewer)
		}
		if err := checkSupported(v.State.Level()); err != nil {
			return fmt.Errorf("read catalog: %w", err)
		}
	}
	m.publish(v)
	return nil
}

func (m *Machine) publish(v *versioned) {
	if s := v.State; s.keys == nil { // nobody else has it yet
		s.keys = make(map[string]string, len(s.Databases))
		for key, d := range s.Databases {
			s.keys[d.ID] = key
		}
	}
	old := m.now.Swap(v)
	m.applied.Advance(v.Position.Index)
	if old != nil {
		close(old.changed)
	}
}

// State gives the newest state and a channel that is closed when there is a newer one.
func (m *Machine) State() (*State, <-chan struct{}) {
	v := m.now.Load()
	return v.State, v.changed
}

// Basis gives the newest state and its position in the log: a command thought out
// on the state carries it (see Command.Basis).
func (m *Machine) Basis() (*State, uint64) {
	v := m.now.Load()
	return v.State, v.Position.Index
}

// Applied gives the position of the state.
func (m *Machine) Applied() replication.Position { return m.now.Load().Position }

// History identifies the last command that was applied. It is the zero value below format level 4.
func (m *Machine) History() history.History { return m.now.Load().Last }

// WaitApplied blocks until index is applied.
func (m *Machine) WaitApplied(ctx context.Context, index uint64) error {
	return m.applied.Wait(ctx, index)
}

// Apply applies commands; see replication.StateMachine.
func (m *Machine) Apply(entries []replication.Entry) ([]replication.Result, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	results := make([]replication.Result, len(entries))
	now := m.now.Load()
	next := &versioned{Position: now.Position, State: now.State, Last: now.Last, changed: make(chan struct{})}
	for i, e := range entries {
		if e.Index <= now.Position.Index {
			continue
		}
		next.Position.Term, next.Position.Index = e.Term, e.Index
		if len(e.Data) == 0 {
			continue
		}
		env, err := replication.DecodeEnvelope(e.Data)
		switch {
		case err != nil:
		case env.Kind == replication.KindCatalog:
			next.State, err = next.State.apply(env.Payload, env.Time, e.Index)
		case env.Kind != replication.KindMark:
			err = fmt.Errorf("entry of kind %d: %w", env.Kind, replication.ErrNewer)
		}
		if errors.Is(err, replication.ErrNewer) || errors.Is(err, replication.ErrBadEnvelope) || errors.Is(err, errUndecodable) {
			return nil, fmt.Errorf("entry %d: %w", e.Index, err)
		}
		results[i].Err = err
		if next.State.Level() >= replication.Level4 {
			next.Last = history.At(e.Index, e.Term, history.DigestOf(e.Data))
		}
	}
	if next.Position == now.Position {
		return results, nil
	}
	if err := m.write(m.dir, next); err != nil {
		return nil, err
	}
	m.publish(next)
	return results, nil
}

// sumField begins the last field of the file, the CRC-32 of all before it.
const sumField = `,"sum":`

func seal(v *versioned) ([]byte, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	b = b[:len(b)-1]
	return fmt.Appendf(b, "%s%d}", sumField, crc32.ChecksumIEEE(b)), nil
}

// unseal decodes a file into v; those of earlier versions have no sum.
func unseal(b []byte, v *versioned) error {
	if at := bytes.LastIndex(b, []byte(sumField)); at >= 0 && string(b[at:]) != fmt.Sprintf("%s%d}", sumField, crc32.ChecksumIEEE(b[:at])) {
		return ErrDamaged
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	return nil
}

// write replaces the file in dir. The log has it all; but a server that starts
// with an old catalog would open and remove copies by it.
func (m *Machine) write(dir string, v *versioned) error {
	v.Version = fileVersionAt(v.State.Level())
	b, err := seal(v)
	if err != nil {
		return fmt.Errorf("encode catalog: %w", err)
	}
	if err := durable.Replace(filepath.Join(dir, fileName), b, 0o600); err != nil {
		return fmt.Errorf("write catalog: %w", err)
	}
	return nil
}

// Checkpoint writes the state into dir, which must not exist.
func (m *Machine) Checkpoint(dir string) (replication.Position, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return replication.Position{}, fmt.Errorf("make checkpoint folder: %w", err)
	}
	v := m.now.Load()
	return v.Position, m.write(dir, v)
}

// Restore replaces the state by the checkpoint in dir.
func (m *Machine) Restore(dir string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := os.Rename(filepath.Join(dir, fileName), filepath.Join(m.dir, fileName)); err != nil {
		return fmt.Errorf("take over checkpoint: %w", err)
	}
	if err := durable.Sync(m.dir); err != nil {
		return fmt.Errorf("take over checkpoint: %w", err)
	}
	return m.load()
}
