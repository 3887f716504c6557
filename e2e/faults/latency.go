package main

import (
	"fmt"
	"log"
	"slices"
	"sync"
	"time"
)

// latencies collects how long commits took. The zero value is ready.
type latencies struct {
	mu     sync.Mutex
	took   []time.Duration
	failed int
}

func (l *latencies) add(took time.Duration, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.took = append(l.took, took.Round(time.Millisecond)); err != nil {
		l.failed++
		log.Printf("a write failed after %v: %v", took.Round(time.Millisecond), err)
	}
}

// take summarizes what was added since the last call.
func (l *latencies) take() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	took, failed, n := l.took, l.failed, len(l.took)
	if l.took, l.failed = nil, 0; n == 0 {
		return "no writes"
	}
	slices.Sort(took)
	return fmt.Sprintf("%d writes, %d failed; median %v, p99 %v, worst %v", n, failed, took[n/2], took[n*99/100], took[n-1])
}
