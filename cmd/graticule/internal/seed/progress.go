package seed

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// progressInterval is the time between two lines of progress; a shorter run prints none.
const progressInterval = 2 * time.Second

// Progress prints how far a long run is. It is also the writer for other messages to the same output.
type Progress struct {
	rows atomic.Int64
	stop chan struct{}
	done sync.WaitGroup

	mu    sync.Mutex // guards out and the fields below
	out   io.Writer
	step  string
	share func(rows int64) float64
	began time.Time
}

// StartProgress prints to out until Stop.
func StartProgress(out io.Writer) *Progress {
	p := &Progress{out: out, stop: make(chan struct{})}
	p.Step("starting", nil)
	p.done.Go(func() {
		for ticks := time.Tick(progressInterval); ; {
			select {
			case <-ticks:
				p.Printf("%s", p.line())
			case <-p.stop:
				return
			}
		}
	})
	return p
}

// Step begins a step. share, which may be nil, tells how much of it is done, from 0 to 1.
func (p *Progress) Step(name string, share func(rows int64) float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.step, p.share, p.began = name, share, time.Now()
	p.rows.Store(0)
}

// Add counts rows of the step.
func (p *Progress) Add(rows int) { p.rows.Add(int64(rows)) }

func (p *Progress) line() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	rows, took := p.rows.Load(), time.Since(p.began)
	line := fmt.Sprintf("%s: %s", p.step, took.Round(time.Second))
	if rows > 0 {
		line += fmt.Sprintf(", %d rows, %.0f a second", rows, float64(rows)/took.Seconds())
	}
	if p.share != nil {
		if share := p.share(rows); share > 0 {
			line += fmt.Sprintf(", %.0f%%", 100*min(share, 1))
		}
	}
	return line
}

// Printf prints a line.
func (p *Progress) Printf(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintf(p.out, format+"\n", args...) // a closed terminal does not end the run
}

// Stop ends the printing.
func (p *Progress) Stop() {
	close(p.stop)
	p.done.Wait()
}
