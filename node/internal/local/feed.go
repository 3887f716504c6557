package local

import (
	"net"
	"slices"
	"sync"

	"graticule/region"
)

// AllBehind stands for every user database in region.Member.Behind.
const AllBehind = "*"

// SaysBehind reports whether a server has announced that its replica of a database does not keep up.
func SaysBehind(m region.Member, database string) bool {
	return slices.Contains(m.Behind, Short(database)) || database != SystemGroup && slices.Contains(m.Behind, AllBehind)
}

// IsBehind is SaysBehind for a server's id.
func (n *Resources) IsBehind(server, database string) bool {
	m, _ := n.Members.Topology().Member(server)
	return SaysBehind(m, database)
}

// Feed is the connection on which a secondary follows a source. It tells when it was closed.
type Feed struct {
	net.Conn
	Server string // the id of the source

	once sync.Once
	done chan struct{}
}

// NewFeed wraps a connection to a source.
func NewFeed(c net.Conn, server string) *Feed {
	return &Feed{Conn: c, Server: server, done: make(chan struct{})}
}

// Close implements net.Conn.
func (f *Feed) Close() error {
	f.once.Do(func() { close(f.done) })
	return f.Conn.Close()
}

// Done is closed with the feed.
func (f *Feed) Done() <-chan struct{} { return f.done }

// Open reports whether the feed has not been closed.
func (f *Feed) Open() bool {
	select {
	case <-f.done:
		return false
	default:
		return true
	}
}
