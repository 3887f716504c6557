package readiness

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestAHungDiskIsReportedAndThenFatal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var delay atomic.Int64 // of a write; a negative one fails
		write := func() error {
			if delay.Load() < 0 {
				return errors.New("no space left")
			}
			time.Sleep(time.Duration(delay.Load()))
			return nil
		}
		var p Disk
		fatal := make(chan error, 1)
		stop := p.Start(DiskConfig{Write: write, Log: slog.New(slog.DiscardHandler), Fatal: func(err error) { fatal <- err }})
		time.Sleep(time.Millisecond)
		for i, s := range []struct {
			delay, wait time.Duration
			hung, fatal bool
		}{
			{0, time.Minute, false, false},
			{-1, time.Minute, false, false},
			{8 * time.Second, 4 * time.Second, true, false},
			{0, 6 * time.Second, false, false},
			{time.Minute, 10 * time.Second, true, false},
			{time.Minute, time.Second, true, true},
		} {
			delay.Store(int64(s.delay))
			if time.Sleep(s.wait); p.Hung() != s.hung || len(fatal) > 0 != s.fatal {
				t.Errorf("step %d: hung %v, fatal %v", i, p.Hung(), len(fatal) > 0)
			}
		}
		stop()
		time.Sleep(time.Minute) // the last write ends
	})
}
