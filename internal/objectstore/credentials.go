package objectstore

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// chain is the library's chain of providers, except that it remembers why they gave nothing. Without credentials a
// request goes out unsigned, which a public bucket accepts.
type chain struct {
	providers []credentials.Provider
	current   credentials.Provider // the library serializes its calls

	mu       sync.Mutex
	failures []string // of the last attempt; nil if it found credentials
	refusal  string   // the last answer of a credential endpoint, which the library drops
}

func newChain() *chain {
	c := &chain{providers: []credentials.Provider{&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}}}
	// The IAM provider falls back on the instance metadata service and does not read the variable that forbids it.
	workload := cmp.Or(os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"), os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
		os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
	if workload != "" || !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true") {
		c.providers = append(c.providers, &credentials.IAM{Client: &http.Client{Timeout: credentialsTimeout, Transport: c}})
	}
	return c
}

// RoundTrip carries the requests of the IAM provider.
func (c *chain) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil || response.StatusCode < http.StatusBadRequest {
		return response, err
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4<<10))
	_ = response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(text))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refusal = strings.Join(strings.Fields(string(text)), " ")
	return response, nil
}

// RetrieveWithCredContext implements credentials.Provider.
func (c *chain) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	var failures []string
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.failures = failures
	}()
	for _, provider := range c.providers {
		value, err := provider.RetrieveWithCredContext(cc)
		if value.AccessKeyID != "" || value.SecretAccessKey != "" {
			c.current, failures = provider, nil
			return value, nil
		}
		failures = append(failures, describeFailure(provider, err))
	}
	c.current = nil
	return credentials.Value{SignerType: credentials.SignatureAnonymous}, nil
}

// Retrieve implements credentials.Provider.
func (c *chain) Retrieve() (credentials.Value, error) { return c.RetrieveWithCredContext(nil) }

// IsExpired implements credentials.Provider.
func (c *chain) IsExpired() bool { return c.current == nil || c.current.IsExpired() }

func describeFailure(provider credentials.Provider, err error) string {
	switch provider.(type) {
	case *credentials.EnvAWS:
		return "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are not both set"
	case *credentials.FileAWSCredentials:
		// Its parser's errors can quote a line of the file.
		return "the shared credentials file is missing, unreadable or has no keys for the profile"
	}
	return fmt.Sprintf("the web identity, container or instance role failed: %v", err)
}

// explain adds to the error of a request that it was unsigned, and why.
func (c *chain) explain(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failures == nil {
		return err
	}
	why := strings.Join(c.failures, "; ")
	if c.refusal != "" {
		why += fmt.Sprintf(", with the answer %q", c.refusal)
	}
	return fmt.Errorf("%w (the request was anonymous, because no AWS credentials were found: %s)", err, why)
}
