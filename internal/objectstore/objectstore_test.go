package objectstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// fakeStorage serves one bucket and an OAuth token, and answers the bearer of that as Cloud Storage does where it
// differs from S3. `make deploy-test` uses a real S3 server.
type fakeStorage struct {
	mu               sync.Mutex
	objects, uploads map[string][]byte
}

func (f *fakeStorage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	key, query, auth := strings.TrimPrefix(r.URL.Path, "/bucket/"), r.URL.Query(), r.Header.Get("Authorization")
	w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
	google, exclusive := auth == "Bearer granted", r.Header.Get("If-None-Match") == "*"
	if google {
		exclusive = r.Header.Get("X-Goog-If-Generation-Match") == "0"
	}
	var reply string
	switch {
	case key == "/token":
		w.Header().Set("Content-Type", "application/json")
		reply = `{"access_token": "granted", "token_type": "Bearer", "expires_in": 3600}`
	case !google && !strings.Contains(auth, "Credential=dummy/"):
		w.WriteHeader(http.StatusForbidden)
	case query.Has("uploads"):
		f.uploads[key] = []byte{}
		reply = "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"
	case exclusive && f.objects[key] != nil:
		w.WriteHeader(http.StatusPreconditionFailed)
	case r.Method == http.MethodPut && !query.Has("uploadId"):
		f.objects[key], _ = io.ReadAll(r.Body)
	case r.Method == http.MethodPut:
		part, _ := io.ReadAll(r.Body)
		f.uploads[key] = append(f.uploads[key], part...)
	case r.Method == http.MethodPost:
		f.objects[key] = f.uploads[key]
		delete(f.uploads, key)
		reply = "<CompleteMultipartUploadResult><Bucket>bucket</Bucket></CompleteMultipartUploadResult>"
	case r.Method == http.MethodDelete && google && f.objects[key] == nil && !query.Has("uploadId"):
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodDelete:
		if delete(f.uploads, key); !query.Has("uploadId") {
			delete(f.objects, key)
		}
		w.WriteHeader(http.StatusNoContent)
	case key == "":
		for name, content := range f.objects {
			if strings.HasPrefix(name, query.Get("prefix")) && name > query.Get("start-after") {
				reply += fmt.Sprintf("<Contents><Key>%s</Key><Size>%d</Size></Contents>", name, len(content))
			}
		}
		reply = "<ListBucketResult>" + reply + "</ListBucketResult>"
	case f.objects[key] == nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		reply = string(f.objects[key])
	}
	_, _ = io.WriteString(w, reply)
}

func startStorage(t *testing.T) *fakeStorage {
	f := &fakeStorage{objects: map[string][]byte{}, uploads: map[string][]byte{}}
	server := httptest.NewServer(f)
	t.Cleanup(server.Close)
	account := filepath.Join(t.TempDir(), "account.json")
	must(t, os.WriteFile(account,
		fmt.Appendf(nil, `{"type": "authorized_user", "refresh_token": "dummy", "token_uri": "%s/token"}`, server.URL), 0o600))
	for name, value := range map[string]string{
		"AWS_ENDPOINT_URL_S3": server.URL, "AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_WEB_IDENTITY_TOKEN_FILE": "",
		"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "", "AWS_CONTAINER_CREDENTIALS_FULL_URI": "",
		"STORAGE_EMULATOR_HOST": server.URL, "GOOGLE_APPLICATION_CREDENTIALS": account,
	} {
		t.Setenv(name, value)
	}
	return f
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFilesAppearWholeOrNotAtAll(t *testing.T) {
	storage := startStorage(t)
	data := make([]byte, firstPartSize+1)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	for _, location := range []string{filepath.Join(t.TempDir(), "new"), "s3://bucket/a b/é/", "gs://bucket"} {
		folder, err := OpenFolder(t.Context(), location)
		must(t, err)
		for _, size := range []int{0, firstPartSize, len(data)} {
			must(t, folder.Put(t.Context(), "whole", bytes.NewReader(data[:size])))
			r, err := Open(t.Context(), folder.Locate("whole"))
			must(t, err)
			got, err := io.ReadAll(r)
			must(t, errors.Join(err, r.Close()))
			if !bytes.Equal(got, data[:size]) {
				t.Errorf("%s: wrote %d bytes, read %d others", location, size, len(got))
			}
		}
		cut := io.MultiReader(bytes.NewReader(data), iotest.ErrReader(io.ErrUnexpectedEOF))
		if err := folder.Put(t.Context(), "cut", cut); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%s: a source that is cut off gave %v", location, err)
		}
		if names, err := folder.List(t.Context()); !slices.Equal(names, []string{"whole"}) {
			t.Errorf("%s holds %v (%v)", location, names, err)
		}
		must(t, folder.Delete(t.Context(), "whole"))
		if _, err := folder.Get(t.Context(), "whole"); err == nil {
			t.Errorf("%s: a deleted file opens", location)
		}
	}
	storage.mu.Lock()
	defer storage.mu.Unlock()
	if len(storage.uploads) > 0 {
		t.Error("a failed upload was not aborted")
	}
}

func TestBadLocations(t *testing.T) {
	startStorage(t)
	for location, want := range map[string]string{
		"azb://bucket/x": "unsupported scheme", "s3:///x": "no bucket", "s3://bucket/x/": "names a folder",
		"s3://id:hunter2@bucket/x": "environment", "gs://bucket/x?key=hunter2": "environment", "s3://hunter2%/x": "malformed",
	} {
		_, err := Open(t.Context(), location)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", location, err, want)
		}
	}
}

func TestInstanceMetadataCanBeDisabled(t *testing.T) {
	startStorage(t)
	for _, provider := range newChain().providers {
		if _, ok := provider.(*credentials.IAM); ok {
			t.Error("the chain would ask the metadata service")
		}
	}
}
