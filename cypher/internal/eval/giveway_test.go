//go:build unix

package eval

import (
	"sync"
	"testing"
)

func TestAwaitPollAlwaysWakes(t *testing.T) {
	var helpers sync.WaitGroup
	for range 4 {
		helpers.Go(func() {
			for range 5000 {
				if !awaitPoll() {
					t.Error("the poller was not used")
					return
				}
			}
		})
	}
	helpers.Wait()
}
