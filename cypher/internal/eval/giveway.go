package eval

import (
	"os"
	"runtime/metrics"
	"sync"
	"time"
)

// While all cores are busy, Go's scheduler polls the network only every 10 ms or when a goroutine blocks. So that short
// statements go on, a helper then has it poll after every workTime, and sleeps while others wait for a core. A sleep alone
// would not do: on an idle core the poller rounds it up to a millisecond.
const (
	workTime = 500 * time.Microsecond
	restTime = 20 * time.Microsecond
	restMax  = 10 * time.Millisecond // at once
)

// giveWay lets others have the core of a helper when it has had it for long.
func (r *Run) giveWay() {
	began := time.Now()
	if began.Sub(r.gaveWay) < workTime {
		return
	}
	if !r.gaveWay.IsZero() && spareCores() <= 0 {
		for polled := awaitPoll(); !polled || spareCores() < 0 && time.Since(began) < restMax; polled = true {
			time.Sleep(restTime)
		}
	}
	r.gaveWay = time.Now()
}

// pipes holds empty *[2]*os.File. The collector closes those that the pool drops.
var pipes sync.Pool

// awaitPoll blocks until the scheduler has polled the network, by waiting for a pipe that it makes readable itself. It
// returns false where that is not possible.
func awaitPoll() bool {
	pipe, _ := pipes.Get().(*[2]*os.File)
	if pipe == nil {
		r, w, err := os.Pipe()
		if err != nil {
			return false
		}
		pipe = &[2]*os.File{r, w}
	}
	defer pipes.Put(pipe)
	raw, err := pipe[0].SyscallConn()
	if err != nil {
		return false
	}
	var b [1]byte
	written := 0
	err = raw.Read(func(uintptr) (done bool) {
		if written > 0 {
			return true
		}
		written, _ = pipe[1].Write(b[:])
		return written == 0
	})
	read, _ := pipe[0].Read(b[:written])
	return err == nil && read == 1
}

// spareCores returns the number of cores less the goroutines that have or want one.
func spareCores() int {
	s := []metrics.Sample{
		{Name: "/sched/gomaxprocs:threads"},
		{Name: "/sched/goroutines/running:goroutines"},
		{Name: "/sched/goroutines/runnable:goroutines"},
	}
	metrics.Read(s)
	return int(s[0].Value.Uint64()) - int(s[1].Value.Uint64()+s[2].Value.Uint64())
}
