package bolt

import (
	"io"
	"testing"
	"time"

	"graticule/graph"
)

func TestOnlyRoutingDriversGetTheFailoverTimeout(t *testing.T) {
	addr := serveWith(t, Config{FailoverTimeout: func() time.Duration { return 2 * time.Second }})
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
