package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// repeatFresh is for how long an answer to a repeated heartbeat stands for those that raft asks for.
	repeatFresh = 2 * heartbeatGap
	// repeatMax is for how long a heartbeat is repeated after raft last asked for it, as it does until it removes the
	// member. It is longer than raft's longest interval.
	repeatMax = 3 * time.Second
)

// repeated is the heartbeat of a resting leader, which goes with a message every heartbeatGap.
type repeated struct {
	heartbeat
	leader   *raft.Raft
	asked    time.Time // by raft
	answered time.Time // with success
}

func (r *repeated) due(now time.Time) bool {
	return now.Sub(r.asked) < repeatMax && now.Sub(r.answered) < repeatFresh &&
		r.leader.State() == raft.Leader && r.leader.CurrentTerm() == r.term
}

// answeredRecently reports whether a server has just answered the repeated heartbeat of a group.
func (h *Heartbeats) answeredRecently(to raft.ServerAddress, group string, term uint64) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	batch := h.next[to]
	if batch == nil {
		return false
	}
	r, now := batch.repeated[group], time.Now()
	if r == nil || r.term != term || now.Sub(r.answered) >= repeatFresh {
		return false
	}
	r.asked = now
	return true
}

// repeat has a heartbeat that was just answered sent again and again.
func (h *Heartbeats) repeat(to raft.ServerAddress, group string, term uint64, leader *raft.Raft) {
	h.mu.Lock()
	defer h.mu.Unlock()
	batch, now := h.next[to], time.Now()
	batch.repeated[group] = &repeated{heartbeat{group: []byte(group), term: term}, leader, now, now}
	batch.schedule(batch.repeatedAt.Add(heartbeatGap))
}

// takeRepeated returns the repeated heartbeats for a message that leaves now. Only one message with them is on its way
// at a time.
func (b *heartbeatBatch) takeRepeated(now time.Time) (due []*repeated) {
	if b.repeating || len(b.repeated) == 0 {
		return nil
	}
	if next := b.repeatedAt.Add(heartbeatGap); next.Sub(now) > heartbeatGap-heartbeatsEvery {
		b.schedule(next) // they have only just been sent
		return nil
	}
	due = make([]*repeated, 0, len(b.repeated))
	for group, r := range b.repeated {
		if r.due(now) {
			due = append(due, r)
		} else {
			delete(b.repeated, group)
		}
	}
	b.repeating, b.repeatedAt = len(due) > 0, now
	return due
}

// noteRepeated records the answers to repeated heartbeats; nil means that the message failed.
func (h *Heartbeats) noteRepeated(batch *heartbeatBatch, sent []*repeated, answers []*raft.AppendEntriesResponse) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	for i, a := range answers {
		if a != nil && a.Success {
			sent[i].answered = now
		}
	}
	batch.repeating = false
	batch.schedule(batch.repeatedAt.Add(heartbeatGap))
}

// schedule makes the next message leave at a time, unless it is to leave earlier.
func (b *heartbeatBatch) schedule(at time.Time) {
	if !b.scheduled || at.Before(b.due) {
		b.scheduled, b.due = true, at
		b.timer.Reset(time.Until(at))
	}
}
