package objectstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
)

const (
	credentialsTimeout = 10 * time.Second
	googleScope        = "https://www.googleapis.com/auth/devstorage.read_write"
)

func s3Endpoint() string {
	return cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
}

// s3Region returns the region to ask first, from the variables that the AWS tools read.
func s3Region() (string, error) {
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	if region == "" && s3Endpoint() == "" {
		return "", errors.New("s3:// needs AWS_REGION or AWS_ENDPOINT_URL_S3 in the environment")
	}
	return cmp.Or(region, "us-east-1"), nil
}

func s3Client(transport http.RoundTripper, region string, source credentials.Provider) (*minio.Core, error) {
	return newClient(cmp.Or(s3Endpoint(), "https://s3.amazonaws.com"),
		&minio.Options{Transport: transport, Region: region, Creds: credentials.New(source)})
}

// googleClient uses Application Default Credentials. An emulator gets only credentials that are named explicitly.
func googleClient(ctx context.Context, transport http.RoundTripper) (*minio.Core, error) {
	emulator := os.Getenv("STORAGE_EMULATOR_HOST")
	if emulator != "" && !IsURI(emulator) {
		emulator = "http://" + emulator
	}
	transport = googleConditions{transport}
	options := &minio.Options{
		Transport: transport, Region: "auto", BucketLookup: minio.BucketLookupPath, Creds: credentials.NewStaticV4("", "", ""),
	}
	if emulator == "" || os.Getenv("GOOGLE_APPLICATION_CREDENTIALS") != "" {
		ctx = context.WithValue(ctx, oauth2.HTTPClient, &http.Client{Timeout: credentialsTimeout})
		tokens, err := google.DefaultTokenSource(ctx, googleScope)
		if err != nil {
			return nil, fmt.Errorf("find credentials for gs://: %w", err)
		}
		options.Transport = &oauth2.Transport{Source: tokens, Base: transport}
	}
	return newClient(cmp.Or(emulator, "https://storage.googleapis.com"), options)
}

// googleConditions spells "only if there is no such object" for Cloud Storage, which takes If-None-Match only on reads.
// The client cannot send that header itself. Its requests to Cloud Storage have no signature that this would break.
type googleConditions struct{ base http.RoundTripper }

func (t googleConditions) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Method == http.MethodPut && request.Header.Get("If-None-Match") == "*" {
		request = request.Clone(request.Context())
		request.Header.Del("If-None-Match")
		request.Header.Set("X-Goog-If-Generation-Match", "0")
	}
	return t.base.RoundTrip(request)
}

func newClient(endpoint string, options *minio.Options) (*minio.Core, error) {
	u, err := url.Parse(endpoint)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || strings.Trim(u.Path, "/") != "" {
		return nil, errors.New("the object storage endpoint must be http://host[:port] or https://host[:port]")
	}
	options.Secure = u.Scheme == "https"
	client, err := minio.NewCore(u.Host, options)
	if err != nil {
		return nil, fmt.Errorf("object storage endpoint: %w", err)
	}
	client.SetS3EnableDualstack(false) // VPC endpoints serve the IPv4 names by default
	return client, nil
}
