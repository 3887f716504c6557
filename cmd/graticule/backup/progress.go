package backup

import (
	"fmt"
	"io"
	"time"
)

// progress counts the bytes written to it and reports them at most once per interval.
type progress struct {
	out               io.Writer
	database          string
	interval          time.Duration
	started, reported time.Time
	bytes             int64
}

func withProgress(r io.Reader, out io.Writer, database string, interval time.Duration) io.Reader {
	if interval <= 0 {
		return r
	}
	now := time.Now()
	return io.TeeReader(r, &progress{out: out, database: database, interval: interval, started: now, reported: now})
}

func (p *progress) Write(b []byte) (int, error) {
	p.bytes += int64(len(b))
	if now := time.Now(); now.Sub(p.reported) >= p.interval {
		p.reported = now
		mib := float64(p.bytes) / (1 << 20)
		_, _ = fmt.Fprintf(p.out, "%s: %.1f MiB, %.1f MiB/s\n", p.database, mib, mib/now.Sub(p.started).Seconds())
	}
	return len(b), nil
}
