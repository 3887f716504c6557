package simhost

import (
	"context"
	"io"
	"net"

	"graticule/internal/host"
)

// Process is one run of a program on a machine.
type Process struct {
	machine *Machine

	// Guarded by Network.mu.
	killed bool
	conns  map[*conn]struct{}
}

// Start returns a new process.
func (m *Machine) Start() *Process { return &Process{machine: m, conns: map[*conn]struct{}{}} }

// Host returns the process's view of its machine. Its Disk and Terminate are for the caller to set.
func (p *Process) Host() *host.Host {
	return &host.Host{Network: p, Clock: p.machine.now, SharedRuntime: true}
}

// LookupHost implements host.Network.
func (p *Process) LookupHost(ctx context.Context, name string) ([]string, error) {
	return p.machine.network.LookupHost(ctx, name)
}

// Kill frees the process's ports and breaks its connections. It can send and receive nothing afterwards. Its sockets
// stay open for it, so that it does not notice and may end in the usual way.
func (p *Process) Kill() {
	m := p.machine
	m.network.mu.Lock()
	p.killed = true
	for port, s := range m.sockets {
		if s.owner == p {
			delete(m.sockets, port)
		}
	}
	for port, l := range m.listeners {
		if l.owner == p {
			delete(m.listeners, port)
		}
	}
	var open []io.Closer
	for c := range p.conns {
		open = append(open, c)
	}
	m.network.mu.Unlock()
	for _, c := range open {
		_ = c.Close() // never fails
	}
}

func opError(op string, err error) error { return &net.OpError{Op: op, Net: "simulated", Err: err} }
