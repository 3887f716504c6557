package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"graticule/replication"
)

// LogState describes what a log store has of one group, which need not run. Incarnations are left zero.
type LogState struct {
	First uint64               // index of the oldest entry; 0 when there is none
	Last  replication.Position // of the newest entry
	// LastChange is the index of the newest entry that a state machine would see: barriers and no-ops never reach it.
	LastChange uint64
	// Voters are those of the newest configuration entry, which stands at Configured and may be uncommitted. There are
	// none, or outdated ones, when the members came with a snapshot: see WithSnapshots.
	Voters     []string
	Configured replication.Position
}

// State reads the ends of a group's log.
func (l *LogDB) State(group string) (s LogState, err error) {
	g, err := l.group(group)
	if err != nil {
		return s, err
	}
	s.First = g.first
	for i := g.last; i > 0 && i >= g.first && s.LastChange == 0; i-- {
		var e raft.Log
		if err := g.getHeader(i, &e); err != nil {
			return s, fmt.Errorf("read log entry %d: %w", i, err)
		}
		if i == g.last {
			s.Last = replication.Position{Term: e.Term, Index: i}
		}
		if e.Type == raft.LogCommand || e.Type == raft.LogConfiguration {
			s.LastChange = i
		}
	}
	e, err := g.configuration(math.MaxUint64 - 1)
	if e == nil || err != nil {
		return s, err
	}
	s.Configured = replication.Position{Term: e.Term, Index: e.Index}
	s.Voters = voterIDs(raft.DecodeConfiguration(e.Data))
	return s, nil
}

// WithSnapshots takes the voters from a snapshot under dir (Config.Dir) that has newer ones than the log. Configured is
// then the snapshot's position. It changes no file, so the group may be running.
func (s LogState) WithSnapshots(dir string) LogState {
	dir = filepath.Join(dir, "snapshots")
	folders, _ := os.ReadDir(dir) // missing where the group never ran
	for _, f := range folders {
		if strings.HasSuffix(f.Name(), unfinished) {
			continue
		}
		// One that cannot be read is being replaced, or is discarded at the next start.
		if snap, err := loadSnapshot(filepath.Join(dir, f.Name())); err == nil && snap.ConfigurationIndex > s.Configured.Index {
			s.Voters, s.Configured = voterIDs(snap.Configuration), replication.Position{Term: snap.Term, Index: snap.Index}
		}
	}
	return s
}

func voterIDs(c raft.Configuration) (ids []string) {
	for _, server := range c.Servers {
		if server.Suffrage == raft.Voter {
			ids = append(ids, string(server.ID))
		}
	}
	return ids
}

// Replay applies the rest of a group's log to a copy of its state machine. Without a leader nobody knows which of those
// entries are committed, so all are applied: any of them may have been acknowledged. The machine must therefore never
// be a member of the group again.
func (l *LogDB) Replay(ctx context.Context, group string, machine replication.StateMachine) error {
	g, err := l.group(group)
	at := machine.Applied()
	if err != nil || g.last <= at.Index {
		return err
	}
	var e, end raft.Log
	switch err := g.getHeader(at.Index, &e); {
	case err == nil && e.Term != at.Term: // a later leader has replaced this part of the log
		return nil
	case err != nil && !errors.Is(err, raft.ErrLogNotFound):
		return fmt.Errorf("read log entry %d: %w", at.Index, err)
	}
	if err := g.getHeader(g.last, &end); err != nil {
		return fmt.Errorf("read log entry %d: %w", g.last, err)
	}
	for next := at.Index + 1; next <= g.last; {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		batch, err := g.readBatch(next)
		if err != nil {
			return err
		}
		if _, err := machine.Apply(batch); err != nil {
			return fmt.Errorf("apply log entries from %d on: %w", next, err)
		}
		next += uint64(len(batch))
	}
	// In a running group a new leader may have replaced entries meanwhile, and the last one with them.
	if err := g.getHeader(g.last, &e); err != nil || e.Term != end.Term {
		return errors.Join(errors.New("the log changed while it was read"), err)
	}
	return nil
}

// readBatch reads at least one entry, and about payloadsMax bytes.
func (g *groupLog) readBatch(from uint64) (batch []replication.Entry, err error) {
	for i, size := from, 0; i <= g.last && size < payloadsMax; i++ {
		var l raft.Log
		if err := g.GetLog(i, &l); err != nil {
			return nil, fmt.Errorf("read log entry %d: %w", i, err)
		}
		e := replication.Entry{Term: l.Term, Index: i}
		if l.Type == raft.LogCommand {
			e.Data = l.Data
		}
		batch, size = append(batch, e), size+len(e.Data)+1<<10
	}
	return batch, nil
}
