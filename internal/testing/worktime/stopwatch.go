package worktime

import (
	"syscall"
	"time"
)

// slowdownMax is how many times longer than its bound something may take that does not compute.
const slowdownMax = 10

// Stopwatch leaves out the time in which the process had no core.
type Stopwatch struct {
	wall time.Time
	cpu  time.Duration
}

// Start returns a running Stopwatch.
func Start() Stopwatch { return Stopwatch{time.Now(), cpuTime()} }

// Elapsed returns the CPU time since Start, but no more than has passed. It is at least a tenth of that, so that code
// which waits without end still exceeds its bound.
func (s Stopwatch) Elapsed() time.Duration { return charged(time.Since(s.wall), cpuTime()-s.cpu) }

func charged(wall, cpu time.Duration) time.Duration { return min(wall, max(cpu, wall/slowdownMax)) }

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // the arguments are valid
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
