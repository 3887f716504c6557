package exec

import (
	"runtime/metrics"
	"time"
)

// While all cores are busy, Go's scheduler polls the network only every 10 ms or when a goroutine blocks. A helper then
// sleeps after every workTime, so that short statements go on, and again while others wait for a core. How long a sleep
// took says nothing about those: the poller rounds it up to a millisecond.
const (
	workTime = 500 * time.Microsecond
	restTime = 20 * time.Microsecond
	restMax  = 10 * time.Millisecond // at once
)

// giveWay lets others have the core of a helper when it has had it for long.
func (r *run) giveWay() {
	began := time.Now()
	if began.Sub(r.gaveWay) < workTime {
		return
	}
	for rests := !r.gaveWay.IsZero() && spareCores() <= 0; rests; rests = spareCores() < 0 && time.Since(began) < restMax {
		time.Sleep(restTime)
	}
	r.gaveWay = time.Now()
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
