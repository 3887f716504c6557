package node_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"graticule/internal/testing/freeport"
	"graticule/internal/testing/simhost"
)

// startBucket serves s3:// on the machine of a simulated test. Each write takes writeTime, even if it is refused.
func startBucket(t *testing.T, writeTime time.Duration) *simhost.Bucket {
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

// The replica that takes over can read the archive, which says nothing about writing it.
func TestArchiveFailsUntilTheBucketTakesAWrite(t *testing.T) {
	if simulated(t, TestArchiveFailsUntilTheBucketTakesAWrite) {
		return
	}
	bucket := startBucket(t, time.Second)
	s := startSite(t, nil, "eu", "eu")
	const status = "CALL dbms.archive.status() YIELD uploader, error RETURN "
	const failing, uploading = status + "error IS NOT NULL", status + "uploader, error IS NULL"
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 's3://bucket/neo4j'")
	s.flush("neo4j")
	s.awaits("system", uploading, "[eu-1 true]")

	bucket.SetOutage("", simhost.ReadOnly)
	s.do("neo4j", "CREATE (:N)")
	s.awaits("system", failing, "[true]")
	// The primary begins to try 2 s after the secondary's failure.
	for began := time.Now(); time.Since(began) < 10*time.Second; time.Sleep(100 * time.Millisecond) { // simulated
		if s.do("system", failing) != "[true]" {
			t.Fatalf("%v after the failure, uploader and success are %s", time.Since(began), s.do("system", uploading))
		}
	}
	s.members[1].stop()
	s.awaits("system", uploading, "[eu-0 false]")

	bucket.SetOutage("", simhost.Available)
	s.awaits("system", uploading, "[eu-0 true]")
	s.do("system", "CREATE DATABASE copy TOPOLOGY 1 PRIMARY OPTIONS {seedURI: 's3://bucket/neo4j'} WAIT")
	s.holds("copy", 1)
}
