package diagnostics

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestOnlyKnownSafeTextIsKept(t *testing.T) {
	var l Log
	log := l.Tee(slog.New(slog.DiscardHandler)).With("database", "orders", "seed", "https://canary@host")
	log.Error("a commit is rejected", "index", 42, "error", errors.New("write 'canary': no space left on device"),
		"user", "canary", "panic", 4711, "stack", "f(0xcanary)\n\tfile.go:7 +0x1\n", slog.Group("g", "k", "canary"))
	log.Debug("canary")
	got := fmt.Sprint(l.Entries()[0].Attrs, len(l.Entries()))
	for _, want := range []string{"database:orders", "index:42", "no space left on device", "file.go:7", "] 1"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from %s", want, got)
		}
	}
	if strings.Contains(got, "canary") || strings.Contains(got, "4711") {
		t.Errorf("a value is in %s", got)
	}
}

func TestTheNewestEntriesStayInOrder(t *testing.T) {
	var l Log
	for i := range entriesMax + 5 {
		l.add(Entry{Message: fmt.Sprint(i)})
	}
	if e := l.Entries(); len(e) != entriesMax || e[0].Message != "5" || e[entriesMax-1].Message != fmt.Sprint(entriesMax+4) {
		t.Errorf("%d entries from %s to %s", len(e), e[0].Message, e[len(e)-1].Message)
	}
}
