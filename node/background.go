package node

import (
	"context"
	"sync"

	"golang.org/x/sync/errgroup"
)

// background starts the loops of a step of Run. Its result ends them and waits, so that they never meet what earlier
// steps have opened after it is closed.
func background(group *errgroup.Group, work context.Context, loops ...func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(work)
	var running sync.WaitGroup
	for _, loop := range loops {
		running.Add(1)
		group.Go(func() error { defer running.Done(); loop(ctx); return nil })
	}
	return func() { cancel(); running.Wait() }
}
