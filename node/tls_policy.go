package node

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"

	"graticule/internal/pemfiles"
)

// TLSPolicy restricts the TLS connections of a client port. The zero value allows TLS 1.2 and 1.3 and asks for no
// client certificate.
type TLSPolicy struct {
	ClientAuth             tls.ClientAuthType
	Trusted                string // PEM file, or folder of them, that client certificates are verified against
	MinVersion, MaxVersion uint16
	Ciphers                []uint16 // of TLS 1.2
}

// restrict applies a policy to the connections that use this certificate, if there is one.
func (c *certificate) restrict(p TLSPolicy) error {
	if c == nil {
		return nil
	}
	if c.policy = p; p.ClientAuth == tls.NoClientCert {
		return nil
	}
	text, err := pemfiles.Read(p.Trusted)
	switch c.clients = x509.NewCertPool(); {
	case err == nil && c.clients.AppendCertsFromPEM(text):
	case p.ClientAuth == tls.VerifyClientCertIfGiven: // Neo4j's default, usually without any trusted certificate
		c.policy.ClientAuth = tls.NoClientCert
	default:
		return errors.Join(fmt.Errorf("client_auth REQUIRE needs trusted certificates in %s", p.Trusted), err)
	}
	return nil
}

// withStrictTransport adds a Strict-Transport-Security header, unless its value is "".
func withStrictTransport(value string, h http.Handler) http.Handler {
	if value == "" {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Strict-Transport-Security", value)
		h.ServeHTTP(w, r)
	})
}
