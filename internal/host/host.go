package host

import (
	"context"
	"net"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/internal/quit"
	"graticule/internal/resolve"
)

// Host replaces parts of the operating system. A nil field leaves that part as it is.
type Host struct {
	Network Network
	// Disk carries the Raft log, the stores and the question for free space. Small files are written past it, so it
	// must keep its files in the file system of the operating system.
	Disk vfs.FS
	// Clock is the wall clock, which may be wrong and may jump.
	Clock func() time.Time
	// Terminate ends the server as an exit ends a process. It does not return.
	Terminate func(code int)
	// SharedRuntime says that other servers run in this process, so none may tune Go's collector.
	SharedRuntime bool
}

// Network makes sockets and resolves names.
type Network interface {
	Listen(address string) (net.Listener, error)
	ListenPacket(address string) (net.PacketConn, error)
	Dial(ctx context.Context, address string) (net.Conn, error)
	LookupHost(ctx context.Context, name string) ([]string, error)
}

// Listen opens a TCP port.
func (h *Host) Listen(address string) (net.Listener, error) {
	if h == nil || h.Network == nil {
		return net.Listen("tcp", address)
	}
	return h.Network.Listen(address)
}

// ListenPacket opens a UDP port. That of the operating system is a *net.UDPConn.
func (h *Host) ListenPacket(address string) (net.PacketConn, error) {
	if h == nil || h.Network == nil {
		return net.ListenPacket("udp", address)
	}
	return h.Network.ListenPacket(address)
}

// DialFunc is the type of http.Transport.DialContext.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer returns what makes TCP connections: system, unless the network is replaced.
func (h *Host) Dialer(system DialFunc) DialFunc {
	if h == nil || h.Network == nil {
		return system
	}
	return func(ctx context.Context, _, address string) (net.Conn, error) { return h.Network.Dial(ctx, address) }
}

// LookupHost returns the IP addresses of a name.
func (h *Host) LookupHost(ctx context.Context, name string) ([]string, error) {
	if h == nil || h.Network == nil {
		return net.DefaultResolver.LookupHost(ctx, name) // unlike LookupIP, it does not share a query between callers
	}
	return h.Network.LookupHost(ctx, name)
}

// ResolveUDP is resolve.UDP with this host's names.
func (h *Host) ResolveUDP(ctx context.Context, hostport string) ([]*net.UDPAddr, error) {
	return resolve.UDP(ctx, h.LookupHost, hostport)
}

// FS returns Disk, which the stores take nil for when it is that of the operating system.
func (h *Host) FS() vfs.FS {
	if h == nil {
		return nil
	}
	return h.Disk
}

// FreeBytes returns the free space of the volume that holds dir.
func (h *Host) FreeBytes(dir string) (uint64, error) {
	disk := h.FS()
	if disk == nil {
		disk = vfs.Default
	}
	usage, err := disk.GetDiskUsage(dir)
	return usage.AvailBytes, err
}

// Now reads the wall clock. Durations are measured with package time instead.
func (h *Host) Now() time.Time {
	if h == nil || h.Clock == nil {
		return time.Now()
	}
	return h.Clock()
}

// Exit ends the server at once. It does not return.
func (h *Host) Exit(code int) {
	if h == nil || h.Terminate == nil {
		quit.Now(code)
	}
	h.Terminate(code)
}

// OwnsRuntime reports whether the server may change what the whole process shares, such as the collector's pace.
func (h *Host) OwnsRuntime() bool { return h == nil || !h.SharedRuntime }

type contextKey struct{}

// NewContext returns a context for a command that runs on h. Commands have no configuration to carry it.
func NewContext(ctx context.Context, h *Host) context.Context {
	return context.WithValue(ctx, contextKey{}, h)
}

// FromContext returns the host of NewContext, or nil.
func FromContext(ctx context.Context) *Host {
	h, _ := ctx.Value(contextKey{}).(*Host)
	return h
}
