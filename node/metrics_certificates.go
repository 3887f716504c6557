package node

import (
	"crypto/tls"
	"crypto/x509"
	"time"
)

var expiryDesc = describe("certificate_expiry_timestamp_seconds",
	"When the certificate that a port serves expires, or an earlier one of its chain.", "port")

// certificateExpiries covers the certificates that come from files, by port. Derived ones renew themselves.
func (n *Node) certificateExpiries() map[string]time.Time {
	served := map[string]*tls.Certificate{"bolt": n.boltTLS.shown(), "https": n.httpsTLS.shown()}
	if n.cfg.Identity.Certificate != "" && n.local.Ready.Load() {
		served["cluster"] = n.local.Network.Certificate()
	}
	expiries := map[string]time.Time{}
	for port, c := range served {
		if c == nil {
			continue
		}
		expiries[port] = c.Leaf.NotAfter
		for _, der := range c.Certificate[1:] {
			if issuer, err := x509.ParseCertificate(der); err == nil && issuer.NotAfter.Before(expiries[port]) {
				expiries[port] = issuer.NotAfter
			}
		}
	}
	return expiries
}
