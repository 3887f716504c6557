package resolve

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestHedgedLookups(t *testing.T) {
	const never = time.Hour
	for name, c := range map[string]struct {
		first, later, want time.Duration
		queries            int64
	}{
		"a prompt answer": {time.Millisecond, never, time.Millisecond, 1},
		"a lost query":    {never, time.Millisecond, firstHedge + time.Millisecond, 2},
		"a slow resolver": {6 * time.Second, 6 * time.Second, 6 * time.Second, 4},
		"no resolver":     {never, never, 10 * time.Second, 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			var queries atomic.Int64
			began := time.Now()
			ips, err := hedged(ctx, "db1", func(ctx context.Context, _ string) ([]string, error) {
				delay := c.later
				if queries.Add(1) == 1 {
					delay = c.first
				}
				select {
				case <-time.After(delay):
					return []string{"10.0.0.1"}, nil
				case <-ctx.Done():
					return nil, ctx.Err()
				}
			})
			answered := min(c.first, c.later) < never
			if answered && len(ips) != 1 || !answered && !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s: %v, %v", name, ips, err)
			}
			if took := time.Since(began); took != c.want || queries.Load() != c.queries {
				t.Errorf("%s: %d queries in %v, want %d in %v", name, queries.Load(), took, c.queries, c.want)
			}
		})
	}
}

func TestAddressesNeedNoLookup(t *testing.T) {
	for _, address := range []string{"127.0.0.1:6000", "[::1]:6000", "[fe80::1%lo]:6000", ":6000"} {
		if got, err := UDP(t.Context(), net.DefaultResolver.LookupHost, address); err != nil || fmt.Sprint(got) != "["+address+"]" {
			t.Errorf("%s: %v, %v", address, got, err)
		}
	}
}
