package ldap

import (
	"context"
	"net"
	"testing"
)

func TestALoginThatLeavesDoesNotChangeTheServer(t *testing.T) {
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = silent.Close() })
	d, err := New(Config{Host: silent.Addr().String() + "," + silent.Addr().String()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	err = d.withConnection(ctx, func(c *connection) error {
		leave()
		return c.bind("uid=ada", "password")
	})
	if err == nil || len(d.servers) != 2 || d.preferred.Load() != 0 {
		t.Errorf("%v; server %d of %d is preferred", err, d.preferred.Load(), len(d.servers))
	}
}
