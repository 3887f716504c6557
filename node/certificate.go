package node

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"graticule/transport"
)

// certificateLook is how long a certificate is used before its files are looked at again.
const certificateLook = 10 * time.Second

// certificate is a certificate in files that may be replaced while the server runs,
// as tools do that renew them.
type certificate struct {
	files   TLSFiles
	log     *slog.Logger
	policy  TLSPolicy
	clients *x509.CertPool

	mu      sync.Mutex
	pair    *tls.Certificate
	written [3]time.Time // when the files were, which pair was made of or which were refused
	looked  time.Time
}

// written tells when each file was, the zero time of one that is not there.
func (f TLSFiles) written() (at [3]time.Time) {
	for i, name := range []string{f.Certificate, f.Key, f.CA} {
		if info, err := os.Stat(name); err == nil {
			at[i] = info.ModTime()
		}
	}
	return at
}

// openCertificate reads a certificate; nil when no files are given.
func openCertificate(f TLSFiles, log *slog.Logger) (*certificate, error) {
	if f.Certificate == "" {
		return nil, nil
	}
	c := &certificate{files: f, log: log}
	return c, c.read()
}

// config gives that of a door with this certificate, nil when there is none.
func (c *certificate) config() *tls.Config {
	if c == nil {
		return nil
	}
	return &tls.Config{
		GetCertificate: c.current, MinVersion: max(c.policy.MinVersion, tls.VersionTLS12), MaxVersion: c.policy.MaxVersion,
		CipherSuites: c.policy.Ciphers, ClientAuth: c.policy.ClientAuth, ClientCAs: c.clients,
	}
}

// read takes what the files hold. After an error the last certificate stays.
func (c *certificate) read() error {
	pair, err := transport.LoadKeyPair(c.files.Certificate, c.files.Key)
	if err != nil {
		return fmt.Errorf("read a certificate: %w", err)
	}
	c.pair = &pair
	return nil
}

// current gives the certificate for a new connection.
func (c *certificate) current(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.looked) < certificateLook {
		return c.pair, nil
	}
	c.looked = time.Now()
	written := c.files.written()
	if written == c.written {
		return c.pair, nil
	}
	c.written = written
	if err := c.read(); err != nil {
		c.log.Error("the old certificate stays in use", "error", err)
	}
	return c.pair, nil
}

// shown gives the certificate that the next client sees, nil when there is none.
func (c *certificate) shown() *tls.Certificate {
	if c == nil {
		return nil
	}
	pair, _ := c.current(nil)
	return pair
}

// reload reads the files now.
func (c *certificate) reload() error {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.read()
}
