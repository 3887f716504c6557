package httpclient

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"graticule/internal/bearer"
	"graticule/internal/host"
)

// Flags are the credentials and trust given on a command line.
type Flags struct {
	user, password, authFile, caFile string
	token                            bearer.Source
}

// Register adds the flags. The environment is read later, so that --help never prints a password.
func (f *Flags) Register(set *pflag.FlagSet) {
	set.StringVarP(&f.user, "username", "u", "", "user to log in as (NEO4J_USERNAME)")
	set.StringVarP(&f.password, "password", "p", "", "password (NEO4J_PASSWORD)")
	set.StringVar(&f.authFile, "auth-file", "", "file that holds user/password, instead of -u and -p")
	set.StringVar(&f.token.Token, "token", "", bearer.TokenUsage)
	set.StringVar(&f.token.File, "token-file", "", bearer.FileUsage)
	set.StringVar(&f.caFile, "ca-file", "", "PEM certificates to trust for https:// instead of the system's")
}

// Client sends requests to one server.
type Client struct {
	base           *url.URL
	user, password string
	token          bearer.Source
	transport      *http.Transport
	clusterName    string // the host that the user gave
	idleTimeout    time.Duration
}

// Client returns a client of the server at address, which is host:port or a URL.
func (f *Flags) Client(address string) (*Client, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	base, err := url.Parse(address)
	if err != nil || base.Host == "" || base.Scheme != "http" && base.Scheme != "https" {
		return nil, errors.New("expected a server's HTTP address: host:port, http://host:port or https://host:port")
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		return host.FromContext(ctx).Dialer(dial)(ctx, network, address)
	}
	c := &Client{
		base: base, transport: transport, clusterName: base.Hostname(),
		user: cmp.Or(f.user, os.Getenv("NEO4J_USERNAME")), password: cmp.Or(f.password, os.Getenv("NEO4J_PASSWORD")),
	}
	if err := f.token.Resolve(os.Getenv, f.user != "" || f.password != "" || f.authFile != ""); err != nil {
		return nil, err
	}
	c.token = f.token
	if f.authFile != "" {
		if c.user, c.password, err = readAuthFile(f.authFile); err != nil {
			return nil, fmt.Errorf("--auth-file %s: %w", f.authFile, err)
		}
	}
	if f.caFile != "" {
		pem, err := os.ReadFile(f.caFile)
		if err != nil {
			return nil, fmt.Errorf("--ca-file: %w", err)
		}
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--ca-file %s: no PEM certificate found", f.caFile)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	return c, nil
}

// Host returns the server's host:port.
func (c *Client) Host() string { return c.base.Host }

// Secure reports whether the client uses TLS.
func (c *Client) Secure() bool { return c.base.Scheme == "https" }

// At returns a client of another server, with the same scheme, credentials and trust.
func (c *Client) At(hostPort string) *Client {
	other := *c
	other.base = &url.URL{Scheme: c.base.Scheme, User: c.base.User, Host: hostPort}
	return &other
}

// StatusError is a response that is not a success.
type StatusError struct {
	Code    int
	Message string
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("the server answers %d %s: %s", e.Code, http.StatusText(e.Code), e.Message)
}

// Do sends a request for an escaped path with an optional query, and returns the body of a successful response.
func (c *Client) Do(ctx context.Context, method, target string, jsonBody []byte) (io.ReadCloser, error) {
	path, query, _ := strings.Cut(target, "?")
	u := c.base.JoinPath(path)
	u.RawQuery = query
	request, err := http.NewRequestWithContext(ctx, method, u.String(), bytes.NewReader(jsonBody))
	if err != nil {
		return nil, err
	}
	if jsonBody != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if c.token.Given() {
		token, err := c.token.Read()
		if err != nil {
			return nil, err
		}
		request.Header.Set("Authorization", "Bearer "+token)
	} else if c.user != "" {
		request.SetBasicAuth(c.user, c.password)
	}
	response, err := c.send(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 == 2 {
		return datedBody{response.Body, response.Header.Get("Date")}, nil
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, 8<<10))
	_ = response.Body.Close()
	failure := &StatusError{Code: response.StatusCode, Message: strings.TrimSpace(string(text))}
	var reply queryReply
	if json.Unmarshal(text, &reply) == nil && len(reply.Errors) > 0 {
		failure.Message = reply.Errors[0].Message
	}
	return nil, failure
}

type datedBody struct {
	io.ReadCloser
	date string
}

// Date returns the server's time when it began a body that Do has returned; zero if it did not tell.
func Date(body io.Reader) time.Time {
	b, _ := body.(datedBody)
	date, _ := http.ParseTime(b.date)
	return date
}

// Call is Do for a JSON response, which it decodes into out unless that is nil.
func (c *Client) Call(ctx context.Context, method, target string, jsonBody []byte, out any) error {
	body, err := c.Do(ctx, method, target, jsonBody)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	if out == nil {
		return nil
	}
	return json.NewDecoder(body).Decode(out)
}

type queryReply struct {
	Notifications []Note

	Data struct {
		Fields []string
		Values [][]any
	}
	Errors []struct{ Code, Message string }
}

// Row is one result row, by column name.
type Row map[string]any

// Text returns a string column, or "" for null.
func (r Row) Text(column string) string {
	text, _ := r[column].(string)
	return text
}

// System runs a statement on the system database.
func (c *Client) System(ctx context.Context, statement string, parameters map[string]any) ([]Row, error) {
	rows, _, err := c.SystemWithNotes(ctx, statement, parameters)
	return rows, err
}

// Note is a notification of a statement.
type Note struct{ Code, Description string }

// SystemWithNotes is System that returns the notifications too.
func (c *Client) SystemWithNotes(ctx context.Context, statement string, parameters map[string]any) ([]Row, []Note, error) {
	request := map[string]any{"statement": statement}
	if parameters != nil {
		request["parameters"] = parameters
	}
	body, err := json.Marshal(request)
	if err != nil {
		return nil, nil, err
	}
	var reply queryReply
	if err := c.Call(ctx, http.MethodPost, "db/system/query/v2", body, &reply); err != nil {
		return nil, nil, err
	}
	if len(reply.Errors) > 0 {
		return nil, nil, fmt.Errorf("%s: %s", reply.Errors[0].Code, reply.Errors[0].Message)
	}
	rows := make([]Row, len(reply.Data.Values))
	for i, values := range reply.Data.Values {
		rows[i] = Row{}
		for j := range min(len(values), len(reply.Data.Fields)) {
			rows[i][reply.Data.Fields[j]] = values[j]
		}
	}
	return rows, reply.Notifications, nil
}
