package node_test

import (
	"os"
	"runtime/debug"
	"testing"

	"graticule/internal/testing/simhost"
)

// TestMain puts the data folders where a sync costs nothing. No test here cuts the power.
func TestMain(m *testing.M) {
	if folder := simhost.MemoryFolder(); folder != "" {
		_ = os.Setenv("TMPDIR", folder) // the name is valid
	}
	debug.SetGCPercent(400)
	m.Run()
}
