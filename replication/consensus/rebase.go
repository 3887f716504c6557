package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// Configuration is the membership of a group from a log index on.
type Configuration struct {
	Index    uint64   `json:"index"`
	Voters   []string `json:"voters"`
	Learners []string `json:"learners,omitempty"`
}

// ConfigurationAt returns the members as of a committed index.
func (g *Group) ConfigurationAt(index uint64) (c Configuration, err error) {
	if g.raft.AppliedIndex() < index { // the log may not be the committed one yet
		return c, fmt.Errorf("entry %d is not applied here", index)
	}
	entry, err := g.log.configuration(index)
	if err != nil {
		return c, err
	}
	var members raft.Configuration
	if entry != nil {
		members, c.Index = raft.DecodeConfiguration(entry.Data), entry.Index
	}
	if snap := g.stored.newest(); snap != nil && snap.ConfigurationIndex > c.Index { // the log may lack changes before it
		members, c.Index = snap.Configuration, snap.ConfigurationIndex
	}
	if c.Index == 0 || c.Index > index {
		return Configuration{}, fmt.Errorf("the members have changed since entry %d", index)
	}
	for _, s := range members.Servers {
		if s.Suffrage == raft.Voter {
			c.Voters = append(c.Voters, string(s.ID))
		} else {
			c.Learners = append(c.Learners, string(s.ID))
		}
	}
	return c, nil
}

// Rebase prepares a closed member for Open with cfg.Machine, which holds a committed state copied from another member.
// It is the remedy for ErrStateLost.
//
// If the log does not lead up to that state, the state is stored as a snapshot, exactly as if a leader had sent it
// (Raft, figure 13), with the members that configurationAt gives. The member keeps its vote and every entry that it may
// have acknowledged beyond that state.
func Rebase(cfg Config, configurationAt func(index uint64) (Configuration, error)) error {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	log, err := cfg.Log.group(cfg.Group)
	if err != nil {
		return err
	}
	snaps, err := openSnapshots(context.Background(), cfg)
	if err != nil {
		return err
	}
	at := cfg.Machine.Applied()
	var e raft.Log
	if snap := snaps.newest(); snap != nil && at.Index <= snap.Index || log.getHeader(at.Index, &e) == nil && e.Term == at.Term {
		return nil
	}
	c, err := configurationAt(at.Index)
	if err != nil {
		return fmt.Errorf("ask for the members at entry %d: %w", at.Index, err)
	}
	if len(c.Voters) == 0 || c.Index > at.Index {
		return fmt.Errorf("%v are no members for entry %d", c, at.Index)
	}
	members := votersOf(c.Voters)
	for _, learner := range votersOf(c.Learners).Servers {
		learner.Suffrage = raft.Nonvoter
		members.Servers = append(members.Servers, learner)
	}
	term, err := log.GetUint64([]byte("CurrentTerm"))
	if errors.Is(err, errNotFound) || err == nil && term < at.Term {
		err = log.SetUint64([]byte("CurrentTerm"), at.Term)
	}
	if err != nil {
		return err
	}
	dir := filepath.Join(cfg.Dir, "checkpoint")
	defer func() { _ = os.RemoveAll(dir) }()
	if _, err := cfg.Machine.Checkpoint(dir); err != nil {
		return err
	}
	sink, err := snaps.create(*stateMeta(at, members, c.Index))
	if err != nil {
		return err
	}
	return sink.save(dir)
}

// Suspicious is a state machine whose checkpoints share its files, and that wants to hear when one of those is damaged.
type Suspicious interface {
	// Suspect is told of the error with which a snapshot failed. It must not block.
	Suspect(err error)
}

// RenewSnapshot has the snapshot replaced soon, if there is one. It may share a file that the machine found damaged.
func (g *Group) RenewSnapshot() {
	if snap := g.stored.newest(); snap != nil && snap.linked {
		snap.outdated.Store(true)
		g.compactor.wake()
	}
}
