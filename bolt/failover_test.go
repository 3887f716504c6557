package bolt

import (
	"io"
	"testing"
	"time"

	"graticule/graph"
)

func TestOnlyRoutingDriversGetTheFailoverTimeout(t *testing.T) {
	addr := serveWith(t, Config{FailoverTimeout: func(ConnInfo) time.Duration { return 2 * time.Second }})
	for want, routing := range map[int64]graph.Value{2: mapOf("address", addr), 6: graph.Null} {
		c := dial(t, addr, versionHello(0x00080805))
		if _, err := io.ReadFull(c, make([]byte, 4)); err != nil {
			t.Fatal(err)
		}
		hello := mapOf("user_agent", "test")
		hello.AsMap().Put("routing", routing)
		c.send(msgHello, hello)
		_, answer := c.receive()
		hints, _ := answer.AsMap().Get("hints")
		if got, _ := hints.AsMap().Get("connection.recv_timeout_seconds"); got.AsInt() != want {
			t.Errorf("the timeout is %d s, want %d", got.AsInt(), want)
		}
	}
}

// A driver waits for the answer once its socket has taken the message, which may be long before all of it arrives.
func TestSlowUploadsGetNoops(t *testing.T) {
	addr := serveWith(t, Config{FailoverTimeout: func(ConnInfo) time.Duration { return time.Second }})
	c := dial(t, addr, versionHello(0x00080805))
	if _, err := io.ReadFull(c, make([]byte, 4)); err != nil {
		t.Fatal(err)
	}
	hello := mapOf("user_agent", "test")
	hello.AsMap().Put("routing", mapOf("address", addr))
	c.send(msgHello, hello)
	c.receive()
	go func() { // a message that never ends
		for range time.Tick(20 * time.Millisecond) {
			if _, err := c.Write([]byte{0, 1, 0}); err != nil {
				return
			}
		}
	}()
	var got [2]byte
	if _, err := io.ReadFull(c, got[:]); err != nil || got != [2]byte{} {
		t.Errorf("got %v, %v; want a NOOP", got, err)
	}
}
