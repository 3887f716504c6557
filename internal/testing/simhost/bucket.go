package simhost

import (
	"bytes"
	"cmp"
	"crypto/md5"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// BucketEnvironment leads S3 clients to the Bucket of their network, with dummy keys. The name resolves nowhere else.
func BucketEnvironment() []string {
	return []string{
		"AWS_ENDPOINT_URL_S3=http://" + bucketHost + ":9000", "AWS_ACCESS_KEY_ID=dummy", "AWS_SECRET_ACCESS_KEY=dummy",
		"AWS_EC2_METADATA_DISABLED=true",
	}
}

const bucketHost = "bucket.invalid"

// Outage is how a Bucket fails.
type Outage string

// The outages.
const (
	Available   Outage = ""
	Unavailable Outage = "down"      // every request gets a 503
	ReadOnly    Outage = "read-only" // writes get a 403
	Silent      Outage = "silent"    // requests get no answer
	LostReplies Outage = "lossy"     // writes take effect, and get a 503
)

// Bucket is an S3 server with what package objectstore uses of one.
type Bucket struct {
	server http.Server

	mu      sync.Mutex
	objects map[string]object // by bucket/key
	uploads map[string][][]byte
	begun   int
	outages map[string]Outage // by prefix of bucket/key
}

type object struct {
	content  []byte
	modified time.Time
}

func (o object) etag() string { return fmt.Sprintf(`"%x"`, md5.Sum(o.content)) }

// NewBucket starts the server on a machine of its own.
func (n *Network) NewBucket() (*Bucket, error) {
	l, err := n.Add(bucketHost, "").Start().Listen(":9000")
	if err != nil {
		return nil, err
	}
	b := &Bucket{objects: map[string]object{}, uploads: map[string][][]byte{}, outages: map[string]Outage{}}
	b.server.Handler, b.server.ReadHeaderTimeout = b, time.Minute
	go func() { _ = b.server.Serve(l) }() // until Close
	return b, nil
}

// Close stops the server.
func (b *Bucket) Close() error { return b.server.Close() }

// SetOutage applies to the objects whose bucket/key begins with prefix.
func (b *Bucket) SetOutage(prefix string, o Outage) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.outages[prefix] = o
}

// Objects returns the contents by bucket/key. They must not be changed.
func (b *Bucket) Objects(prefix string) map[string][]byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	found := map[string][]byte{}
	for name, o := range b.objects {
		if strings.HasPrefix(name, prefix) {
			found[name] = o.content
		}
	}
	return found
}

func (b *Bucket) outage(name string) (found Outage) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for prefix, o := range b.outages {
		if strings.HasPrefix(name, prefix) {
			found = max(found, o)
		}
	}
	return found
}

// ServeHTTP implements http.Handler.
func (b *Bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name, query := strings.TrimPrefix(r.URL.Path, "/"), r.URL.Query()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	time.Sleep(5 * time.Millisecond)
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	switch outage := b.outage(name + query.Get("prefix")); {
	case outage == Silent:
		<-r.Context().Done()
	case outage == Unavailable:
		refuse(w, http.StatusServiceUnavailable, "ServiceUnavailable")
	case query.Has("list-type"):
		answer(w, b.list(name, query))
	case reads:
		b.get(w, r, name)
	case outage == ReadOnly:
		refuse(w, http.StatusForbidden, "AccessDenied")
	case outage == LostReplies:
		b.write(discard{}, r, name, body)
		refuse(w, http.StatusServiceUnavailable, "ServiceUnavailable")
	default:
		b.write(w, r, name, body)
	}
}

func (b *Bucket) get(w http.ResponseWriter, r *http.Request, name string) {
	b.mu.Lock()
	o, ok := b.objects[name]
	b.mu.Unlock()
	if !ok {
		refuse(w, http.StatusNotFound, "NoSuchKey")
		return
	}
	w.Header().Set("ETag", o.etag())
	http.ServeContent(w, r, "", o.modified, bytes.NewReader(o.content))
}

// write holds the lock while it answers, which only fills a buffer.
func (b *Bucket) write(w http.ResponseWriter, r *http.Request, name string, body []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	query := r.URL.Query()
	upload := query.Get("uploadId")
	_, exists := b.objects[name]
	switch {
	case query.Has("uploads"):
		b.begun++
		b.uploads[strconv.Itoa(b.begun)] = [][]byte{}
		_, _ = fmt.Fprintf(w, "<InitiateMultipartUploadResult><UploadId>%d</UploadId></InitiateMultipartUploadResult>", b.begun)
	case r.Method == http.MethodDelete && upload != "":
		delete(b.uploads, upload)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodDelete:
		delete(b.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case upload != "" && b.uploads[upload] == nil:
		refuse(w, http.StatusNotFound, "NoSuchUpload")
	case upload != "" && r.Method == http.MethodPut:
		number, _ := strconv.Atoi(query.Get("partNumber"))
		b.uploads[upload] = append(b.uploads[upload][:number-1], body) // parts come in order, and may be repeated
		w.Header().Set("ETag", object{content: body}.etag())
	case upload != "":
		b.objects[name] = object{bytes.Join(b.uploads[upload], nil), time.Now()}
		delete(b.uploads, upload)
		_, _ = io.WriteString(w, "<CompleteMultipartUploadResult><Bucket>b</Bucket></CompleteMultipartUploadResult>")
	case r.Method != http.MethodPut:
		refuse(w, http.StatusNotImplemented, "NotImplemented")
	case exists && r.Header.Get("If-None-Match") == "*":
		refuse(w, http.StatusPreconditionFailed, "PreconditionFailed")
	default:
		b.objects[name] = object{body, time.Now()}
		w.Header().Set("ETag", b.objects[name].etag())
	}
}

type listing struct {
	XMLName               xml.Name `xml:"ListBucketResult"`
	IsTruncated           bool
	NextContinuationToken string
	Contents              []listed
	CommonPrefixes        []struct{ Prefix string }
}

type listed struct {
	Key          string
	Size         int
	LastModified time.Time
}

func (b *Bucket) list(bucket string, query url.Values) (l listing) {
	b.mu.Lock()
	defer b.mu.Unlock()
	prefix, after := query.Get("prefix"), cmp.Or(query.Get("continuation-token"), query.Get("start-after"))
	limit, _ := strconv.Atoi(query.Get("max-keys"))
	for _, name := range slices.Sorted(maps.Keys(b.objects)) {
		key, ok := strings.CutPrefix(name, strings.TrimSuffix(bucket, "/")+"/")
		if !ok || key <= after || !strings.HasPrefix(key, prefix) {
			continue
		}
		if l.IsTruncated = len(l.Contents) == cmp.Or(limit, 1000); l.IsTruncated {
			break
		}
		l.NextContinuationToken = key
		if folder, _, nested := strings.Cut(key[len(prefix):], "/"); nested && query.Get("delimiter") == "/" {
			l.CommonPrefixes = slices.Compact(append(l.CommonPrefixes, struct{ Prefix string }{prefix + folder + "/"}))
		} else {
			l.Contents = append(l.Contents, listed{key, len(b.objects[name].content), b.objects[name].modified})
		}
	}
	return l
}

func answer(w http.ResponseWriter, document any) { _ = xml.NewEncoder(w).Encode(document) }

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, code)
}

// discard is a response that is lost.
type discard struct{}

func (discard) Header() http.Header         { return http.Header{} }
func (discard) Write(b []byte) (int, error) { return len(b), nil }
func (discard) WriteHeader(int)             {}
