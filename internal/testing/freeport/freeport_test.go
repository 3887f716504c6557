package freeport

import (
	"net"
	"testing"
)

func TestNoAddressTwice(t *testing.T) {
	seen := map[string]bool{}
	for range 2_000 {
		a := Address(t, "udp")
		if seen[a] {
			t.Fatalf("%s was given twice", a)
		}
		seen[a] = true
	}
}

func TestTakenPortsAreLeftOut(t *testing.T) {
	var a string
	var l net.Listener
	if !t.Run("listen", func(t *testing.T) { // the listener outlives the claim
		var err error
		a = Address(t, "tcp")
		if l, err = net.Listen("tcp", a); err != nil {
			t.Fatal(err)
		}
	}) {
		return
	}
	defer l.Close()
	last.Add(count - 1) // the next in turn is the one that is taken
	if b := Address(t, "tcp"); b == a {
		t.Fatalf("%s is given while a listener holds it", a)
	}
}

// Another process may count from anywhere, and so arrive at a port whose server has not started yet.
func TestClaimedPortsAreLeftOut(t *testing.T) {
	a := Address(t, "tcp")
	last.Add(count - 1)
	if b := Address(t, "tcp"); b == a {
		t.Fatalf("%s is given twice", a)
	}
}
