package node_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
	"graticule/internal/testing/simhost"
)

// startBucket serves s3:// on the machine of a simulated test. Each write takes writeTime, even if it is refused.
// It also refuses the writes that refuses picks, unless that is nil.
func startBucket(t *testing.T, writeTime time.Duration, refuses func(path string) bool) *simhost.Bucket {
	bucket, err := simhost.NewNetwork(0, 0).NewBucket() // no server reaches that network, so it gets a second port
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = bucket.Close() })
	address := freeport.Address(t, "tcp")
	l, err := simulatedClients.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{ReadHeaderTimeout: time.Minute}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			time.Sleep(writeTime) // simulated
			if refuses != nil && refuses(r.URL.Path) {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
		}
		bucket.ServeHTTP(w, r)
	})
	go func() { _ = server.Serve(l) }() // until Close
	t.Cleanup(func() { _ = server.Close() })
	for _, variable := range simhost.BucketEnvironment() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	t.Setenv("AWS_ENDPOINT_URL_S3", "http://"+address)
	return bucket
}

const archiveFailing = "CALL dbms.archive.status() YIELD error RETURN error IS NOT NULL"

func archiveKeepsFailing(s site, event string) {
	s.t.Helper()
	for began := time.Now(); time.Since(began) < 15*time.Second; time.Sleep(100 * time.Millisecond) { // simulated
		if s.do("system", archiveFailing) != "[true]" {
			s.t.Errorf("%v after %s, the status shows no error", time.Since(began), event)
			return
		}
	}
}

// A bucket with a quota may take the small probe and refuse the log.
func TestArchiveFailsWhileOnlyItsProbeIsWritten(t *testing.T) {
	if simulated(t, TestArchiveFailsWhileOnlyItsProbeIsWritten) {
		return
	}
	var full atomic.Bool
	startBucket(t, 0, func(path string) bool { return full.Load() && !strings.HasSuffix(path, "probe") })
	s := startSite(t, nil, "eu")
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 's3://bucket/neo4j'")
	s.flush("neo4j")
	full.Store(true)
	s.do("neo4j", "CREATE (:N)")
	s.awaits("system", archiveFailing, "[true]")
	archiveKeepsFailing(s, "the failure")
	full.Store(false)
	s.awaits("system", archiveFailing, "[false]")
}

// The replica that takes over can read the archive, which says nothing about writing it.
func TestArchiveFailsUntilTheBucketTakesAWrite(t *testing.T) {
	if simulated(t, TestArchiveFailsUntilTheBucketTakesAWrite) {
		return
	}
	bucket := startBucket(t, time.Second, nil)
	s := startSite(t, nil, "eu", "eu")
	const uploading = "CALL dbms.archive.status() YIELD uploader, error RETURN uploader, error IS NULL"
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 's3://bucket/neo4j'")
	s.flush("neo4j")
	s.awaits("system", uploading, "[eu-1 true]")

	bucket.SetOutage("", simhost.ReadOnly)
	s.do("neo4j", "CREATE (:N)")
	s.awaits("system", archiveFailing, "[true]")
	archiveKeepsFailing(s, "the failure") // the primary begins to try 2 s after the secondary
	s.members[1].stop()
	s.awaits("system", uploading, "[eu-0 false]")
	s.start(s.members[1])
	archiveKeepsFailing(s, "a restart of the preferred uploader")
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveRetention duration({days: 3})")
	archiveKeepsFailing(s, "a change of options")
	s.members[1].stop()

	bucket.SetOutage("", simhost.Available)
	s.awaits("system", uploading, "[eu-0 true]")
	s.do("system", "CREATE DATABASE copy TOPOLOGY 1 PRIMARY OPTIONS {seedURI: 's3://bucket/neo4j'} WAIT")
	s.holds("copy", 1)
}
