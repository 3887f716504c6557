package diagnose

import (
	"archive/zip"
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestAnArchiveOfAClusterThatNeverFormedGoesToStandardOutput(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"waitsFor": "servers", "serversSeen": 1, "serversNeeded": 3, "distrust": true}`, http.StatusServiceUnavailable)
	}))
	defer server.Close()
	var archive, printed bytes.Buffer
	cmd := Command()
	cmd.SetOut(&archive)
	cmd.SetErr(&printed)
	cmd.SetArgs([]string{"--to-path", "-", server.URL})
	if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(printed.String(), "different cluster secret") {
		t.Fatalf("%v: %s", err, &printed)
	}
	if files, err := zip.NewReader(bytes.NewReader(archive.Bytes()), int64(archive.Len())); err != nil || len(files.File) != 2 {
		t.Fatalf("the output is no archive of the problems and the server's answer: %v", err)
	}
}

func TestAnHTTPPortIsNoBoltPort(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	if probeBolt(t.Context(), server.Listener.Addr().String(), 200*time.Millisecond) == nil {
		t.Error("the probe passed")
	}
}

func FuzzParseMetrics(f *testing.F) {
	f.Add(`graticule_is_leader{database="orders",peer="a\"b"} 1` + "\n# HELP x\n")
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range parseMetrics(text) {
			if !strings.Contains(text, "graticule_"+s.Name) {
				t.Errorf("%q is not in the text", s.Name)
			}
		}
	})
}
