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
	a := Address(t, "tcp")
	l, err := net.Listen("tcp", a)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	last.Add(count - 1) // the next in turn is the one that is taken
	if b := Address(t, "tcp"); b == a {
		t.Fatalf("%s is given while a listener holds it", a)
	}
}
