package httpapi

import (
	"net"
	"net/http"
	"slices"
	"testing"
)

type namedConn struct {
	net.Conn
	name   string
	closed *[]string
}

func (c *namedConn) Close() error {
	*c.closed = append(*c.closed, c.name)
	return nil
}

func TestTheOldestStrangerMakesRoom(t *testing.T) {
	var s http.Server
	LimitStrangers(&s)
	var closed []string
	connect := func(name string, states ...http.ConnState) net.Conn {
		c := &namedConn{name: name, closed: &closed}
		for _, state := range append([]http.ConnState{http.StateNew}, states...) {
			s.ConnState(c, state)
		}
		return c
	}
	prober := connect("prober", http.StateActive, http.StateIdle)
	connect("user", http.StateActive, http.StateClosed, http.StateIdle) // a login counts as its end
	connect("upgraded", http.StateActive, http.StateHijacked)
	connect("stalled", http.StateActive)
	connect("silent")
	s.ConnState(prober, http.StateActive)
	for range strangersMax {
		connect("flood")
	}
	if want := []string{"stalled", "silent", "prober"}; !slices.Equal(closed, want) {
		t.Errorf("closed %v, want %v", closed, want)
	}
}
