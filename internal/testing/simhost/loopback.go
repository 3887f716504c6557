package simhost

import (
	"net/netip"
	"time"
)

// NewLoopback returns the only machine of a new network, localhost at 127.0.0.1. Tests that were written for real
// ports keep their addresses on it.
func NewLoopback() *Machine {
	n := NewNetwork(0, 0)
	n.readDelay = 50 * time.Microsecond // so that a test which polls without a pause does not stop the clock
	m := n.Add("localhost", "")
	m.ip = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	n.byIP = map[netip.Addr]*Machine{m.ip: m}
	return m
}
