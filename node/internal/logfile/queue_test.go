package logfile

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// gatedWriter hangs until open is closed.
type gatedWriter struct {
	open chan struct{}
	text strings.Builder
}

func (w *gatedWriter) Write(b []byte) (int, error) {
	<-w.open
	return w.text.Write(b)
}

func TestAHungLogHoldsUpOneCallerAndCountsWhatItDrops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const records, patience = 1000, 50 * time.Millisecond
		out := &gatedWriter{open: make(chan struct{})}
		q := NewQueue(slog.New(slog.NewTextHandler(out, nil)), patience)
		log, began := q.Logger().With("kept", true), time.Now()
		for i := range records {
			log.Info(fmt.Sprint("record", i), "padding", strings.Repeat("x", 16<<10))
		}
		if took := time.Since(began); took != patience || q.Flush(time.Second) {
			t.Errorf("the callers waited %v, or the flush passed", took)
		}
		close(out.open)
		if !q.Flush(time.Second) {
			t.Fatal("the queue is not emptied")
		}
		synctest.Wait()
		text, dropped := out.text.String(), int(q.Dropped())
		if written := strings.Count(text, "kept=true"); dropped < records/3 || written+dropped != records ||
			!strings.HasSuffix(text, fmt.Sprintln(" dropped="+fmt.Sprint(dropped))) {
			t.Errorf("%d written and %d dropped of %d; the log ends with %q", written, dropped, records, text[len(text)-100:])
		}
		if log.Info("after"); !strings.Contains(out.text.String(), "msg=after") {
			t.Error("a log that keeps up has not written a record when its caller returns")
		}
	})
}
