package transport

import (
	"errors"
	"net"
	"strings"
	"testing"
	"time"
)

func talk(t *testing.T, from *Endpoint, addr, want string) error {
	t.Helper()
	c, err := from.Dial(t.Context(), addr, want, Query, nil)
	if err == nil {
		defer c.Close()
		ask(t, c, "x")
	}
	return err
}

func TestASecondProcessIsRefusedUntilTheFirstIsGone(t *testing.T) {
	onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
		a, first, second := w.start(t, "a", addrA), w.start(t, "b", addrB), w.start(t, "b", addrC)
		refusers := make(chan string, 10)
		second.Exclusive(func(addr string) { refusers <- addr })
		feed, err := a.DialDedicated(t.Context(), addrB, "b", Query, nil)
		if err = errors.Join(err, talk(t, a, addrB, "b")); err != nil {
			t.Fatal(err)
		}
		defer feed.Close()
		if err := talk(t, second, addrA, "a"); !errors.Is(err, ErrRefused) || <-refusers != addrA {
			t.Errorf("the second process gets %v", err)
		}
		if _, err := a.Probe(t.Context(), addrC, "b"); !errors.Is(err, ErrDuplicate) || <-refusers != addrA {
			t.Errorf("a probe of the second process gives %v", err)
		}
		if _, err := second.Probe(t.Context(), addrB, "b"); !errors.Is(err, ErrSameID) {
			t.Errorf("its probe of the first gives %v", err)
		}
		if p, err := second.Probe(t.Context(), addrC, "b"); err != nil || !p.Self {
			t.Errorf("its probe of itself gives %+v, %v", p, err)
		}

		kill(first)
		began := time.Now()
		if err := talk(t, second, addrA, "a"); err != nil {
			t.Fatal(err)
		}
		if _, err := feed.Write([]byte("x")); !errors.Is(err, ErrPeerDown) || time.Since(began) > 2*time.Second {
			t.Errorf("after %v the dedicated connection to the old address gives %v", time.Since(began), err)
		}
		if feed, err = a.DialDedicated(t.Context(), addrB, "b", Query, nil); err != nil || feed.RemoteAddr().String() != addrC {
			t.Fatalf("a dedicated connection by the old address: %v", err)
		}
		defer feed.Close()
		if _, err := a.Probe(t.Context(), addrB, "b"); !errors.Is(err, ErrPeerDown) {
			t.Errorf("a probe of the old address gives %v", err)
		}
	})
}

func TestCausesAreNamed(t *testing.T) {
	onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
		a, b := w.start(t, "a", addrA), w.start(t, "b", addrB)
		check := func(addr, want string, cause Cause, text string) {
			t.Helper()
			_, err := a.Probe(t.Context(), addr, want)
			if p := a.Explain(t.Context(), addr, want, err); err == nil || p.Cause != cause || !strings.Contains(p.Detail, text) {
				t.Errorf("%s: %v gives %+v, want %s", addr, err, p, cause)
			}
		}
		check(addrC, "", NoUDPAnswer, "UDP port 6000")
		check("db9:6000", "", UnresolvedName, "no such host")
		check(addrB, "c", StaleAddress, "another server")
		if err := talk(t, b, addrA, "a"); err != nil {
			t.Fatal(err)
		}
		check(addrC, "b", StaleAddress, addrB)
		check("127.0.1.1:6000", "b", LoopbackAddress, addrB)
		w.set(func() { w.payload = 1172 })
		check(addrB, "b", MTUTooSmall, "1172 bytes pass")
		w.set(func() { w.loss = 1 })
		check(addrB, "b", NoUDPAnswer, "firewall")
	})
}

// Releases before 0.4 offer and accept only the protocols without a hello.
func TestAPeerWithoutHelloIsServed(t *testing.T) {
	onWAN(t, 80*time.Millisecond, func(t *testing.T, w *wan) {
		a, old, restarted := w.start(t, "a", addrA), w.start(t, "b", addrB), w.start(t, "b", addrC)
		if _, err := old.dialAny(t.Context(), addrA, []*net.UDPAddr{a.socket.LocalAddr().(*net.UDPAddr)}, "a", protoShared); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(talk(t, old, addrA, "a"), talk(t, a, addrB, "b")); err != nil {
			t.Fatal(err)
		}
		if err := talk(t, restarted, addrA, "a"); !errors.Is(err, ErrRefused) {
			t.Errorf("beside the old process: %v", err)
		}
		kill(old)
		if err := talk(t, restarted, addrA, "a"); err != nil {
			t.Errorf("after the old process: %v", err)
		}
	})
}
