package jobs

import (
	"cmp"
	"errors"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/redact"
	"graticule/status"
)

// retryPause is the least time between a run that failed and the next.
const retryPause = time.Second

var errDropped = errors.New("the database was dropped")

// work runs a job until it is complete, has failed or is cancelled.
func (s *Scheduler) work(j *job) {
	for {
		left, err := s.runOnce(j)
		if s.ctx.Err() != nil {
			return
		}
		again, pause := j.Repeats || j.Countdown && left > 0, j.Pause
		if err != nil {
			e := failure.Of(err)
			again, pause = (j.Repeats || j.Countdown) && passes(e), max(pause, retryPause)
			s.cfg.Log.Warn("background job failed", "job", j.Name, "user", j.actor, "continues", again, "error", redact.Failure(e))
		}
		if !again || !s.wait(j, pause) {
			return
		}
	}
}

// passes tells whether the next run may succeed by itself, as after a conflict or a change of leader.
func passes(e *status.Error) bool {
	return e.Transient() || e.Code == "Neo.ClientError.Cluster.NotALeader"
}

func (s *Scheduler) wait(j *job, pause time.Duration) (goOn bool) {
	select {
	case <-time.After(pause):
	case <-j.cancelled:
	case <-s.ctx.Done():
	}
	select { // a pause of 0 is over at once, but must not outrun these
	case <-j.cancelled:
		return false
	default:
		return s.ctx.Err() == nil
	}
}

// runOnce runs the statement and returns the sum of the integers in its first column.
func (s *Scheduler) runOnce(j *job) (sum int64, err error) {
	cfg := bolt.TxConfig{Database: s.cfg.DatabaseName(j.databaseID), Metadata: graph.NewMap(1)}
	if cfg.Database == "" {
		return 0, errDropped
	}
	cfg.Metadata.Put("apocJob", graph.String(j.Name))
	if j.actor != j.user.Account() {
		cfg.ImpersonatedUser = j.actor
	}
	session := s.cfg.Session(j.user, bolt.ConnInfo{ID: "apoc-job", Began: time.Now()})
	defer session.Close()
	result, err := session.Run(s.ctx, cfg, j.Statement, j.Parameters)
	if err != nil {
		return 0, err
	}
	for more := true; more && err == nil; {
		more, err = result.Fetch(s.ctx, -1, func(row []graph.Value) error {
			if len(row) > 0 && row[0].Kind() == graph.KindInt {
				sum += row[0].AsInt()
			}
			return nil
		})
	}
	return sum, cmp.Or(err, result.Close(s.ctx))
}
