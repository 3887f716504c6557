package session

import (
	"runtime"

	"graticule/cypher/exec"
	"graticule/graph"
)

// sendingAsked is the size from which on a row must find room to be sent.
const sendingAsked = 1 << 20

// sending asks for the room that large rows take on their way to the client: a
// message is made whole.
func (t *tx) sending(emit func([]graph.Value) error) func([]graph.Value) error {
	return func(row []graph.Value) error {
		if n := exec.SizeOf(row); n > sendingAsked {
			if err := t.memory.Room(2 * n); err != nil {
				return err
			}
		}
		return emit(row)
	}
}

// helpers gives how many goroutines may help statements, beside the statements' own.
func helpers(workers int) int {
	if workers == 0 {
		workers = runtime.GOMAXPROCS(0) - 1
	}
	return max(workers-1, 0)
}
