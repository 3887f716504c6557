package httpclient

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"time"

	"graticule/internal/idle"
)

// WithIdleTimeout returns a client whose requests fail after that long without a byte.
func (c *Client) WithIdleTimeout(timeout time.Duration) *Client {
	other := *c
	other.idleTimeout = timeout
	return &other
}

// send falls back on the name that the user gave for the cluster if the certificate of a server found through it lacks
// the server's own name. Nothing has been sent by then.
func (c *Client) send(request *http.Request) (*http.Response, error) {
	response, err := c.through(c.transport).Do(request)
	if !errors.As(err, new(x509.HostnameError)) || c.clusterName == c.base.Hostname() {
		return response, err
	}
	transport := c.transport.Clone()
	transport.DisableKeepAlives = true
	if transport.TLSClientConfig == nil {
		transport.TLSClientConfig = &tls.Config{}
	}
	transport.TLSClientConfig.ServerName = c.clusterName
	if request.GetBody != nil {
		if request.Body, err = request.GetBody(); err != nil {
			return nil, err
		}
	}
	return c.through(transport).Do(request)
}

func (c *Client) through(transport http.RoundTripper) *http.Client {
	if c.idleTimeout > 0 {
		transport = idle.Transport{Base: transport, Timeout: c.idleTimeout}
	}
	return &http.Client{Transport: transport}
}

// Address picks the HTTP or HTTPS address from a row of SHOW SERVERS, whichever this client uses.
func (c *Client) Address(server Row) string {
	if c.Secure() {
		return server.Text("httpsAddress")
	}
	return server.Text("httpAddress")
}
