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

// s3Client reads the variables that the AWS tools read.
func s3Client(transport http.RoundTripper) (*minio.Core, error) {
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	endpoint := cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	if region == "" && endpoint == "" {
		return nil, errors.New("s3:// needs AWS_REGION (the bucket's region) or AWS_ENDPOINT_URL_S3 in the environment")
	}
	return newClient(cmp.Or(endpoint, "https://s3.amazonaws.com"), &minio.Options{
		Transport: transport,
		Region:    cmp.Or(region, "us-east-1"),
		Creds:     credentials.NewChainCredentials(s3Credentials()),
	})
}

func s3Credentials() []credentials.Provider {
	chain := []credentials.Provider{&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}}
	// The IAM provider falls back on the instance metadata service and does not read the variable that forbids it.
	workload := cmp.Or(os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"), os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
		os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
	if workload != "" || !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true") {
		chain = append(chain, &credentials.IAM{Client: &http.Client{Timeout: credentialsTimeout}})
	}
	return chain
}

// googleClient uses Application Default Credentials. An emulator gets only credentials that are named explicitly.
func googleClient(ctx context.Context, transport http.RoundTripper) (*minio.Core, error) {
	emulator := os.Getenv("STORAGE_EMULATOR_HOST")
	if emulator != "" && !IsURI(emulator) {
		emulator = "http://" + emulator
	}
	options := &minio.Options{
		Transport: transport, Region: "auto", BucketLookup: minio.BucketLookupPath, Creds: credentials.NewStaticV4("", "", ""),
	}
	if emulator == "" || os.Getenv("GOOGLE_APPLICATION_CREDENTIALS") != "" {
		tokens, err := google.DefaultTokenSource(ctx, googleScope)
		if err != nil {
			return nil, fmt.Errorf("find credentials for gs://: %w", err)
		}
		options.Transport = &oauth2.Transport{Source: tokens, Base: transport}
	}
	return newClient(cmp.Or(emulator, "https://storage.googleapis.com"), options)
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
