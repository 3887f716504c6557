package node

import (
	"context"
	"crypto/tls"
	"time"

	"graticule/node/internal/local"
	"graticule/transport"
)

// readIdentity gives what this server proves itself with at the cluster port.
func (n *Node) readIdentity() (transport.Identity, error) {
	if f := n.cfg.Identity; f.Certificate != "" {
		return transport.LoadIdentity(f.Certificate, f.Key, f.CA)
	}
	return transport.NewKeyring(n.local.Path("certificates"), n.local.ID, n.keys.Keys())
}

// renewIdentity reads it again, for new connections. After an error the last one stays.
func (n *Node) renewIdentity() error {
	identity, err := n.readIdentity()
	if err == nil {
		n.local.Network.Renew(identity)
	}
	return err
}

// watchIdentity takes the files of the cluster port that were renewed since written. A
// certificate that is derived from the secret lasts for years; it is looked at all the
// same, for a server may run for longer, or have begun with a clock that was years behind.
func (n *Node) watchIdentity(ctx context.Context, written [3]time.Time) {
	derived := n.cfg.Identity.Certificate == ""
	every := certificateLook
	if derived {
		every = time.Hour
	}
	for local.Sleep(ctx, every) {
		now := n.cfg.Identity.written()
		if now == written && !derived {
			continue
		}
		written = now
		if err := n.renewIdentity(); err != nil {
			n.local.Log.Error("the old certificate of the cluster port stays in use", "error", err)
		}
	}
}

// watchEnds warns once an hour of certificates that should have been renewed.
func (n *Node) watchEnds(ctx context.Context) {
	for more := true; more; more = local.Sleep(ctx, time.Hour) {
		all := map[string]*tls.Certificate{"bolt": n.boltTLS.shown(), "https": n.httpsTLS.shown()}
		if n.cfg.Identity.Certificate != "" { // derived ones are renewed in time
			all["cluster"] = n.local.Network.Certificate()
		}
		for port, c := range all {
			if c != nil && endsSoon(c.Leaf.NotBefore, c.Leaf.NotAfter, time.Now()) {
				n.local.Log.Warn("a certificate ends soon or has ended: renew its files", "port", port, "until", c.Leaf.NotAfter)
			}
		}
	}
}

// endsSoon tells whether less than a tenth of a certificate's life is left: tools renew
// them when a third is.
func endsSoon(from, until, now time.Time) bool { return until.Sub(now) < until.Sub(from)/10 }
