package bolt

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"graticule/graph"
	"graticule/status"
)

type logLines chan string

func (l logLines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

func TestAnOversizedMessageFailsAndTheConnectionGoesOn(t *testing.T) {
	log := make(logLines, 8)
	c := login(t, serveWith(t, Config{MessageMax: 1 << 20, Logger: slog.New(slog.NewTextHandler(log, nil))}))
	c.send(msgRun, graph.String("x"), mapOf("a", strings.Repeat("x", 3<<20)), mapOf())
	tag, m := c.receive()
	if text, _ := m.AsMap().Get("message"); tag != msgFailure || !strings.Contains(text.AsString(), "1 MiB") {
		t.Fatalf("%#x %v", tag, m)
	}
	if len(log) != 1 || !strings.Contains(<-log, "too large") {
		t.Error("the refusal is not logged once")
	}
	c.send(msgReset)
	c.receive()
	c.send(msgRun, graph.String("x"), mapOf("a", strings.Repeat("x", 1<<19)), mapOf())
	if tag, m := c.receive(); tag != msgSuccess {
		t.Errorf("a message within the limit: %#x %v", tag, m)
	}
}

// onlyImplicit begins no other transactions.
type onlyImplicit struct {
	echo
	echoSession
}

func (s *onlyImplicit) Connect(context.Context, ConnInfo) (Session, error) { return s, nil }

func (s *onlyImplicit) Begin(ctx context.Context, cfg TxConfig) (Transaction, error) {
	if !cfg.Implicit {
		return nil, status.New(status.TransactionStartFailed, "50N42", "explicit")
	}
	return s.echoSession.Begin(ctx, cfg)
}

func TestTransactionType(t *testing.T) {
	addr := serveWith(t, Config{Backend: &onlyImplicit{}})
	for kind, want := range map[string]string{"IMPLICIT": "", "implicit": "", "EXPLICIT": "explicit", "other": "tx_type"} {
		c := login(t, addr)
		c.send(msgBegin, mapOf("tx_type", kind))
		tag, m := c.receive()
		if text, _ := m.AsMap().Get("message"); (tag == msgSuccess) != (want == "") || want != "" && !strings.Contains(text.AsString(), want) {
			t.Errorf("%s: %#x %v", kind, tag, m)
		}
	}
}
