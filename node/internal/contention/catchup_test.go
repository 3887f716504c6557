package contention

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"graticule/commit"
)

func TestALaggingReplicaCatchesUpWithoutItsReservation(t *testing.T) {
	for lag, want := range map[time.Duration]string{
		0:               "reserve at 0s, index 1 at 0s",
		time.Second / 2: "reserve at 0s, index 1 at 500ms",
		8 * time.Second: "reserve at 0s, release at 1s, reserve at 8s, index 2 at 16s",
	} {
		synctest.Test(t, func(t *testing.T) {
			var steps []string
			began, last := time.Now(), uint64(0)
			note := func(step string) { steps = append(steps, fmt.Sprint(step, " at ", time.Since(began))) }
			grant, err := ReserveCaughtUp(t.Context(), Remote{
				Reserve: func(context.Context) (commit.Grant, error) {
					note("reserve")
					last++
					return commit.Grant{Index: last}, nil
				},
				Release: func(context.Context) { note("release") },
				WaitApplied: func(ctx context.Context, index uint64) error {
					select {
					case <-time.After(time.Until(began.Add(time.Duration(index) * lag))):
						return nil
					case <-ctx.Done():
						return ctx.Err()
					}
				},
			})
			note(fmt.Sprint("index ", grant.Index))
			if got := strings.Join(steps, ", "); got != want || err != nil {
				t.Errorf("lag %v: %s, %v", lag, got, err)
			}
		})
	}
}
