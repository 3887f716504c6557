package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"time"

	"graticule/internal/testing/process"
)

// The ways in which a bucket is out.
const (
	bucketUp int32 = iota
	bucketRefuses
	bucketResets
	bucketHangs
	bucketLosesAnswers // it stores what it is sent
)

// bucketIdentities has the servers' dummy key, and lets putEmpty create the bucket without signing.
const bucketIdentities = `{"identities": [
	{"name": "test", "credentials": [{"accessKey": "test", "secretKey": "test"}], "actions": ["Admin"]},
	{"name": "anonymous", "actions": ["Admin"]}]}`

// bucket is a SeaweedFS server with the bucket "archives", behind a proxy that injects outages.
type bucket struct {
	outage  atomic.Int32
	uploads atomic.Int64
	stored  atomic.Pointer[func(path string)] // told of each upload that has succeeded
}

// withBucket runs test with an environment that leads this process and its children to a new bucket. It takes the
// ports from 80 on.
func withBucket(ctx context.Context, o options, test func(*bucket) error) (err error) {
	if o.weed == "" {
		return errors.New("-weed must name the program of SeaweedFS; see make faults-archive")
	}
	dir := filepath.Join(o.dir, "bucket")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	identities := filepath.Join(o.dir, "identities.json")
	if err := os.WriteFile(identities, []byte(bucketIdentities), 0o600); err != nil {
		return err
	}
	weed := exec.Command(o.weed, "server", "-s3.config="+identities,
		"-dir="+dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
		"-master.volumeSizeLimitMB=1024", "-volume.max=60", "-s3", "-s3.port.iceberg=0")
	for i, name := range []string{"s3", "master", "volume", "filer"} {
		weed.Args = append(weed.Args, fmt.Sprintf("-%s.port=%d", name, o.port+81+i), fmt.Sprintf("-%s.port.grpc=%d", name, o.port+91+i))
	}
	weed.Dir, weed.Env = dir, []string{"HOME=" + dir}
	running, err := process.Start(weed, filepath.Join(o.dir, "bucket.log"))
	if err != nil {
		return err
	}
	defer func() { _ = running.Kill() }()
	listener, err := net.Listen("tcp", o.address(80))
	if err != nil {
		return err
	}
	b := &bucket{}
	proxy := &http.Server{Handler: b.handler(o.address(81)), ErrorLog: log.New(io.Discard, "", 0)}
	go func() { _ = proxy.Serve(listener) }()
	defer func() { _ = proxy.Close() }()
	for name, value := range map[string]string{
		"AWS_ENDPOINT_URL_S3": "http://" + o.address(80), "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true",
		"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
	} {
		err = errors.Join(err, os.Setenv(name, value))
	}
	for _, path := range []string{"/archives", "/archives/ready"} {
		err = errors.Join(err, retry(ctx, recoveryTimeout, "create "+path, func(ctx context.Context) error {
			return putEmpty(ctx, "http://"+o.address(81)+path)
		}))
	}
	if err != nil {
		return err
	}
	return test(b)
}

func putEmpty(ctx context.Context, target string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, target, nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusConflict {
		return errors.New(resp.Status)
	}
	return nil
}

func (b *bucket) handler(server string) http.Handler {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		if stored := b.stored.Load(); stored != nil && r.Request.Method == http.MethodPut && r.StatusCode == http.StatusOK {
			(*stored)(r.Request.URL.Path)
		}
		if b.outage.Load() == bucketLosesAnswers {
			return errors.New("the answer is lost")
		}
		return nil
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut || r.Method == http.MethodPost {
			b.uploads.Add(1)
		}
		switch b.outage.Load() {
		case bucketRefuses:
			w.WriteHeader(http.StatusServiceUnavailable)
		case bucketHangs:
			for b.outage.Load() == bucketHangs && sleep(r.Context(), 100*time.Millisecond) {
				continue
			}
			fallthrough
		case bucketResets:
			panic(http.ErrAbortHandler)
		default:
			proxy.ServeHTTP(w, r)
		}
	})
}
