package httpapi

import (
	"container/list"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"

	"graticule/node/internal/auth"
)

const strangersMax = 1000 // connections that have never logged in

// LimitStrangers bounds the connections of s that have never logged in. When they are too many, the one that has been
// in its state longest is closed, so a flood does not keep others out. Those with a request count too: it holds its
// headers while its login waits, or while its body does not come.
func LimitStrangers(s *http.Server) {
	all := &strangers{conns: map[net.Conn]*list.Element{}}
	s.ConnState = all.changed
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return auth.OnLogin(ctx, sync.OnceFunc(func() { all.changed(c, http.StateClosed) }))
	}
}

// strangers are the connections that have never logged in.
type strangers struct {
	mu    sync.Mutex
	conns map[net.Conn]*list.Element
	order list.List // of net.Conn, by their last change of state
}

func (s *strangers) changed(c net.Conn, state http.ConnState) {
	oldest := s.note(c, state)
	if secure, ok := oldest.(*tls.Conn); ok { // its Close would wait for the client
		oldest = secure.NetConn()
	}
	if oldest != nil {
		_ = oldest.Close()
	}
}

// note returns the connection that must make room, or nil.
func (s *strangers) note(c net.Conn, state http.ConnState) net.Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := s.conns[c]; {
	case state == http.StateNew:
		s.conns[c] = s.order.PushBack(c)
	case e == nil:
	case state == http.StateActive, state == http.StateIdle:
		s.order.MoveToBack(e)
	default:
		s.remove(e)
	}
	if len(s.conns) <= strangersMax {
		return nil
	}
	return s.remove(s.order.Front())
}

func (s *strangers) remove(e *list.Element) net.Conn {
	c := s.order.Remove(e).(net.Conn)
	delete(s.conns, c)
	return c
}
