package cost

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

func ownCPU() (time.Duration, error) {
	var usage syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()), err
}

// jvmClock returns the CPU clock of a JVM without its compiler threads, which work off a backlog of earlier statements.
func jvmClock(pid int) clock {
	last := map[string]time.Duration{} // by thread, so that one that ends takes no time away
	compiler := map[string]bool{}
	return func() (total time.Duration, err error) {
		tasks := fmt.Sprintf("/proc/%d/task", pid)
		threads, err := os.ReadDir(tasks)
		if err != nil {
			return 0, fmt.Errorf("list the threads of Neo4j: %w", err)
		}
		for _, thread := range threads {
			id := thread.Name()
			if _, known := compiler[id]; !known {
				name, _ := os.ReadFile(filepath.Join(tasks, id, "comm")) // it may just have ended
				compiler[id] = strings.Contains(string(name), "CompilerThre")
			}
			var nanos int64
			if stat, err := os.ReadFile(filepath.Join(tasks, id, "schedstat")); err == nil && !compiler[id] {
				if _, err := fmt.Sscan(string(stat), &nanos); err != nil {
					return 0, fmt.Errorf("read the CPU time of Neo4j: %w", err)
				}
				last[id] = time.Duration(nanos)
			}
		}
		for _, used := range last {
			total += used
		}
		return total, nil
	}
}
