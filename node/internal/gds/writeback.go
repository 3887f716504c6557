package gds

import (
	"context"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/status"
)

const (
	// batchValuesMax ends a batch of long lists early.
	batchValuesMax = 32 << 10
	// retryPause is the wait before a batch is tried again.
	retryPause = 50 * time.Millisecond
	// retryFor is how long a batch is tried again after conflicts and leader changes.
	retryFor = 30 * time.Second
)

// batch is one transaction of a write-back.
type batch struct {
	exec.Graph
	values  int
	written int64
}

// writeBack calls write for 0..n-1, in transactions of their own, and returns how much they wrote. One batch is in
// flight at a time, followed by a pause if others are committing too.
// Batches that were committed stay if a later one fails.
func (c *call) writeBack(n int, write func(b *batch, i int) error) (written int64, err error) {
	for from, lastCommit := 0, time.Now(); from < n; {
		var b batch
		before := c.session.Commits()
		next, took, err := c.writeBatch(&b, from, min(from+c.service.cfg.WriteBatch, n), write)
		pause := pauseAfter(took, c.session.Commits()-before, c.service.cfg.WritePause)
		// A transient error means that nothing was committed; an unknown outcome is not transient.
		if e := status.As(err); err == nil {
			from, written, lastCommit = next, written+b.written, time.Now()
		} else if pause = retryPause; e == nil || !retriable(e) || time.Since(lastCommit) > retryFor {
			return written, err
		}
		if from == n {
			break
		}
		select {
		case <-time.After(pause):
		case <-c.Context.Done():
			return written, context.Cause(c.Context)
		}
	}
	c.session.AwaitReplicas(c.Context)
	return written, nil
}

func retriable(e *status.Error) bool { return e.Transient() || e.Code == status.NotALeader }

func (c *call) writeBatch(b *batch, from, to int, write func(*batch, int) error) (next int, commit time.Duration, _ error) {
	tx, err := c.Begin()
	if err != nil {
		return 0, 0, err
	}
	b.Graph = tx.Graph()
	for next = from; next < to && b.values < batchValuesMax; next++ {
		if err := write(b, next); err != nil {
			tx.Rollback()
			return 0, 0, tx.Failure(err)
		}
	}
	began := time.Now()
	err = tx.Commit(c.Context)
	return next, time.Since(began), err
}

// exist tells whether nodes are still in the database. Results for deleted nodes are skipped.
func (b *batch) exist(source, target int64) (bool, error) {
	var found [2]bool
	err := b.NodesExist([]graph.NodeID{graph.NodeID(source), graph.NodeID(target)}, found[:])
	return found[0] && found[1], err
}

func (b *batch) setProperty(id int64, name string, column projection.Column, u analytics.Node) error {
	if column.Missing(u) {
		return nil
	}
	if found, err := b.exist(id, id); !found || err != nil {
		return err
	}
	key, err := b.EnsureKey(name)
	if err != nil {
		return err
	}
	v := column.Value(u)
	b.written, b.values = b.written+1, b.values+len(v.AsListOrNil())
	_, err = b.SetNodeProperty(graph.NodeID(id), key, v)
	return err
}

func (b *batch) addLabel(id int64, name string) error {
	if found, err := b.exist(id, id); !found || err != nil {
		return err
	}
	label, err := b.EnsureLabel(name)
	if err != nil {
		return err
	}
	b.written++
	_, err = b.AddLabel(graph.NodeID(id), label)
	return err
}

func (b *batch) createRelationship(source, target int64, typ string, properties *graph.Map) error {
	if found, err := b.exist(source, target); !found || err != nil {
		return err
	}
	token, err := b.EnsureType(typ)
	if err != nil {
		return err
	}
	id, err := b.CreateRel(token, graph.NodeID(source), graph.NodeID(target))
	if err != nil {
		return err
	}
	b.written++
	for i := range properties.Len() {
		name, v := properties.At(i)
		key, err := b.EnsureKey(name)
		if err != nil {
			return err
		}
		b.values += len(v.AsListOrNil())
		if _, err := b.SetRelProperty(id, key, v); err != nil {
			return err
		}
	}
	return nil
}
