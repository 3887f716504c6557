package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"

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
	// none when the members came with a snapshot.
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
	for _, server := range raft.DecodeConfiguration(e.Data).Servers {
		if server.Suffrage == raft.Voter {
			s.Voters = append(s.Voters, string(server.ID))
		}
	}
	return s, nil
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
