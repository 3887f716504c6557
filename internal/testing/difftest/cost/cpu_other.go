//go:build !linux

package cost

import (
	"errors"
	"time"
)

func ownCPU() (time.Duration, error) { return 0, errors.New("CPU time is compared on Linux only") }

func jvmClock(int) clock { return ownCPU }
