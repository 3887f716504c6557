package transport

import (
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"strings"
)

// realmSuffix is what a realm adds to the names of the protocols.
func (e *Endpoint) realmSuffix() string {
	if e.cfg.Realm == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(e.cfg.Realm))
	return fmt.Sprintf("+%x", sum[:8])
}

// inRealm changes c so that a handshake succeeds only within the realm. It must fail that early: connections are pooled
// by server id, and a clone has the ids and keys of its original.
func (e *Endpoint) inRealm(c *tls.Config) *tls.Config {
	suffix := e.realmSuffix()
	if c == nil || suffix == "" {
		return c
	}
	protos, verify := c.NextProtos, c.VerifyConnection
	c.NextProtos = nil
	for _, proto := range protos {
		c.NextProtos = append(c.NextProtos, proto+suffix)
	}
	c.VerifyConnection = func(cs tls.ConnectionState) error {
		cs.NegotiatedProtocol = strings.TrimSuffix(cs.NegotiatedProtocol, suffix)
		return verify(cs)
	}
	return c
}

// baseProtocol returns a negotiated protocol without its realm.
func baseProtocol(proto string) string {
	base, _, _ := strings.Cut(proto, "+")
	return base
}
