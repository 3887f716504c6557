package objectstore

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"graticule/internal/idle"
)

// interpose puts a handler in front of the fake storage. It reports whether it has answered.
func interpose(t *testing.T, handler func(http.ResponseWriter, *http.Request) bool) {
	storage := startStorage(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !handler(w, r) {
			storage.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL_S3", server.URL)
}

func TestABucketInAnotherRegion(t *testing.T) {
	for _, code := range []int{http.StatusMovedPermanently, http.StatusBadRequest} {
		interpose(t, func(w http.ResponseWriter, r *http.Request) bool {
			if strings.Contains(r.Header.Get("Authorization"), "/ap-south-1/s3/") {
				return false
			}
			w.Header().Set("x-amz-bucket-region", "ap-south-1")
			w.WriteHeader(code)
			return true
		})
		t.Setenv("AWS_REGION", "eu-west-1")
		fresh := func() Folder {
			folder, err := OpenFolder(t.Context(), "s3://bucket")
			must(t, err)
			return folder
		}
		must(t, fresh().Put(t.Context(), "file", strings.NewReader("content")))
		if names, err := fresh().List(t.Context()); len(names) != 1 {
			t.Errorf("listed %v (%v)", names, err)
		}
		r, err := fresh().Get(t.Context(), "file")
		must(t, err)
		must(t, r.Close())
		must(t, fresh().Delete(t.Context(), "file"))
	}
}

func TestMissingCredentialsAreNamed(t *testing.T) {
	startStorage(t)
	role := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no role is bound to this pod", http.StatusBadRequest)
	}))
	defer role.Close()
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_ACCESS_KEY", "AWS_SECRET_KEY"} {
		t.Setenv(name, "")
	}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
	for endpoint, want := range map[string]string{"": "AWS_ACCESS_KEY_ID", role.URL: "no role is bound"} {
		t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", endpoint)
		_, err := Open(t.Context(), "s3://bucket/file")
		if err == nil || !strings.Contains(err.Error(), "anonymous") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// cutWriter ends the connection after some bytes.
type cutWriter struct {
	http.ResponseWriter
	left int
}

func (w *cutWriter) Write(b []byte) (int, error) {
	n, err := w.ResponseWriter.Write(b[:min(len(b), w.left)])
	if w.left -= n; w.left == 0 {
		_ = http.NewResponseController(w.ResponseWriter).Flush()
		panic(http.ErrAbortHandler)
	}
	return n, err
}

func TestADownloadResumesOnlyTheSameObject(t *testing.T) {
	data := bytes.Repeat([]byte("0123456"), 1000)
	for _, replaced := range []bool{false, true} {
		var version atomic.Int64
		interpose(t, func(w http.ResponseWriter, r *http.Request) bool {
			if replaced {
				version.Add(1)
			}
			w.Header().Set("ETag", `"`+strconv.FormatInt(version.Load(), 10)+`"`)
			http.ServeContent(&cutWriter{w, 1500}, r, "", time.Now(), bytes.NewReader(data))
			return true
		})
		r, err := Open(t.Context(), "s3://bucket/file")
		must(t, err)
		got, err := io.ReadAll(r)
		_ = r.Close()
		if replaced != errors.Is(err, ErrDownload) || !replaced && !bytes.Equal(got, data) {
			t.Errorf("replaced: %v; read %d bytes (%v)", replaced, len(got), err)
		}
	}
}

func TestEveryStalledTransferEnds(t *testing.T) {
	interpose(t, func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Query().Has("uploads") {
			return false
		}
		if strings.HasSuffix(r.URL.Path, "/headers-only") {
			w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
			_ = http.NewResponseController(w).Flush()
		}
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
		return true
	})
	folder, err := Options{IdleTimeout: 200 * time.Millisecond}.OpenFolder(t.Context(), "s3://bucket")
	must(t, err)
	_, listing := folder.List(t.Context())
	_, opening := folder.Get(t.Context(), "silent")
	r, reading := folder.Get(t.Context(), "headers-only")
	if reading == nil {
		_, reading = io.ReadAll(r)
		_ = r.Close()
	}
	writing := folder.Put(t.Context(), "file", strings.NewReader("content"))
	for i, err := range []error{listing, opening, reading, writing} {
		if err == nil || !strings.Contains(err.Error(), idle.ErrStalled.Error()) {
			t.Errorf("transfer %d ended with %v", i, err)
		}
	}
}
