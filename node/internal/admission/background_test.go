package admission

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"
)

func TestBackgroundWorkUsesFreeSlotsAndTakesTurns(t *testing.T) {
	c := &Controller{Slots: 3}
	simulate(t, c, func(t *testing.T, clients *sync.WaitGroup) {
		step := func(ctx context.Context) (workers int, waited time.Duration, err error) {
			began := time.Now()
			err = c.Background(ctx, func(n int) { workers = n })
			return workers, time.Since(began), err
		}
		start := func(statements int) {
			for range statements {
				clients.Go(func() { heavy("a").run(t.Context(), c) })
			}
			time.Sleep(10 * time.Millisecond)
		}
		for _, want := range []int{3, 2, 1} {
			if workers, waited, err := step(t.Context()); workers != want || waited > 0 || err != nil {
				t.Errorf("%d workers, not %d, after %v: %v", workers, want, waited, err)
			}
			start(1)
		}
		start(30)
		impatient, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if workers, _, err := step(impatient); workers != 0 || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("without a slot it ran with %d workers: %v", workers, err)
		}
		if workers, waited, err := step(t.Context()); workers != 1 || waited == 0 || waited > heavy("a").work || err != nil {
			t.Errorf("behind a long queue it got %d workers after %v: %v", workers, waited, err)
		}
	})
}
