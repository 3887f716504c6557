package readiness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"graticule/internal/idle"
)

const (
	interval = time.Second
	// A write is timed in steps, so that a pause of the whole process counts as one step at most.
	step       = 500 * time.Millisecond
	hungAfter  = 3 * time.Second
	fatalAfter = 10 * time.Second
)

// DiskConfig says what to probe.
type DiskConfig struct {
	Write func() error // writes and syncs
	Log   *slog.Logger
	Fatal func(error) // ends the server
}

// Disk notices a volume that hangs, whether or not anything else writes to it. The zero value is ready.
type Disk struct{ hung atomic.Bool }

// Hung reports whether a write has been under way for several seconds.
func (p *Disk) Hung() bool { return p.hung.Load() }

// Start probes until stop is called, which waits for a write under way or for DiskConfig.Fatal.
func (p *Disk) Start(cfg DiskConfig) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for failing := false; ; {
			select {
			case <-time.After(idle.UntilTick(interval)):
			case <-ctx.Done():
				return
			}
			err := p.timeWrite(cfg)
			if errors.Is(err, errHung) {
				cfg.Fatal(err)
				return
			}
			if err != nil && !failing { // a full or failing disk is for the stores to handle
				cfg.Log.Warn("the disk cannot be probed", "error", err)
			}
			failing = err != nil
		}
	}()
	return func() { cancel(); <-done }
}

var errHung = fmt.Errorf("the disk hangs: a write to the data folder takes longer than %v", fatalAfter)

func (p *Disk) timeWrite(cfg DiskConfig) error {
	written := make(chan error, 1)
	go func() { written <- cfg.Write() }()
	for waited := step; ; waited += step {
		select {
		case err := <-written:
			if p.hung.Swap(false) {
				cfg.Log.Info("the disk answers again")
			}
			return err
		case <-time.After(step):
		}
		if waited >= fatalAfter {
			return errHung
		}
		if waited >= hungAfter && !p.hung.Swap(true) {
			cfg.Log.Warn("the disk hangs; this server is not ready, and exits if it lasts", "limit", fatalAfter)
		}
	}
}
