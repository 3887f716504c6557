package transport

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/quic-go/quic-go"
)

// link is one live connection to a server.
type link struct {
	conn      *quic.Conn
	server    string // the peer's id
	process   process
	dedicated bool // carries one stream alone
	accepted  bool // made by the peer

	chunks atomic.Int64 // that its streams have sent and the peer has not read
}

func (l *link) alive() bool { return l.conn.Context().Err() == nil }

func (l *link) cause() error { return context.Cause(l.conn.Context()) }

func (l *link) remote() string { return l.conn.RemoteAddr().String() }

// pool knows the live connections by server and by address.
type pool struct {
	mu       sync.Mutex
	all      map[*link]struct{}
	byServer map[string][]*link // shared ones, the newest last
	byAddr   map[string][]*link // the same, by the address dialled or seen
	accepted map[string]int     // all connections made by a peer
	dialling map[target]*attempt
}

type target struct{ addr, want string }

func newPool() *pool {
	return &pool{
		all: map[*link]struct{}{}, byServer: map[string][]*link{}, byAddr: map[string][]*link{},
		accepted: map[string]int{}, dialling: map[target]*attempt{},
	}
}

// find gives the newest live shared connection to server, or, if server is "",
// to addr. The newest, since an older one may be to a server that has restarted.
func (p *pool) find(addr, server string) *link {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.findLocked(addr, server)
}

func (p *pool) findLocked(addr, server string) *link {
	links := p.byServer[server]
	if server == "" {
		links = p.byAddr[addr]
	}
	for _, l := range slices.Backward(links) {
		if l.alive() {
			return l
		}
	}
	return nil
}

// olderThan gives the other live shared connections to l's server, made before it.
func (p *pool) olderThan(l *link) []*link {
	p.mu.Lock()
	defer p.mu.Unlock()
	var out []*link
	for _, o := range p.byServer[l.server] {
		if o == l {
			return out
		}
		if o.alive() {
			out = append(out, o)
		}
	}
	return nil // it has ended already
}

// where returns the live connections that match.
func (p *pool) where(match func(*link) bool) (links []*link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for l := range p.all {
		if l.alive() && match(l) {
			links = append(links, l)
		}
	}
	return links
}

// add registers a connection, unless the peer has made max already, or it is to be exclusive and has rivals:
// shared connections to another process of the same server.
func (p *pool) add(l *link, addr string, max int, exclusive bool) (rivals []*link, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, o := range p.byServer[l.server] {
		if exclusive && o.alive() && o.process != l.process && (l.process != process{} || !l.dedicated) {
			rivals = append(rivals, o)
		}
	}
	if len(rivals) > 0 {
		return rivals, false
	}
	if l.accepted {
		if p.accepted[l.server] >= max {
			return nil, false
		}
		p.accepted[l.server]++
	}
	p.all[l] = struct{}{}
	if !l.dedicated {
		p.byServer[l.server] = append(p.byServer[l.server], l)
		p.byAddr[addr] = append(p.byAddr[addr], l)
		for t, a := range p.dialling {
			if t.want == l.server {
				a.once.Do(func() { close(a.met) })
			}
		}
	}
	return nil, true
}

// remove forgets a connection and tells whether it was the last shared one to its server.
func (p *pool) remove(l *link, addr string) (last bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.all, l)
	if l.accepted {
		if p.accepted[l.server]--; p.accepted[l.server] == 0 {
			delete(p.accepted, l.server)
		}
	}
	if l.dedicated {
		return false
	}
	drop(p.byAddr, addr, l)
	return drop(p.byServer, l.server, l)
}

func drop(m map[string][]*link, key string, l *link) (empty bool) {
	m[key] = slices.DeleteFunc(m[key], func(o *link) bool { return o == l })
	if len(m[key]) == 0 {
		delete(m, key)
		return true
	}
	return false
}
