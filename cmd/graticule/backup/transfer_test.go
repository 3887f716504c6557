package backup

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"graticule/replication/backup"
)

func execute(t *testing.T, args ...string) (string, error) {
	c := Command()
	var out bytes.Buffer
	c.SetOut(&out)
	c.SetErr(&out)
	c.SetArgs(args)
	err := c.ExecuteContext(t.Context())
	return out.String(), err
}

func TestOnlyAStoredBackupIsConfirmed(t *testing.T) {
	file := emptyBackup(t)
	var confirmed atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/db/shop/backup/stored":
			confirmed.Add(1)
		case r.FormValue("confirm") != "true":
			t.Error("the server would record the backup when it is sent")
		case r.URL.Path == "/db/silent/backup":
			_, _ = w.Write(file[:len(file)/2])
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		default:
			_, _ = w.Write(file)
		}
	}))
	defer server.Close()
	to := t.TempDir()
	if _, err := execute(t, "--from", server.URL, "--to-path", filepath.Join(os.DevNull, "folder"), "shop"); err == nil {
		t.Error("a backup that cannot be stored succeeds")
	}
	_, err := execute(t, "--from", server.URL, "--to-path", to, "--idle-timeout=200ms", "silent")
	if err == nil || !strings.HasPrefix(err.Error(), "back up silent: the transfer stalled") {
		t.Errorf("a silent server: %v", err)
	}
	out, err := execute(t, "--from", server.URL, "--to-path", to, "shop")
	if err != nil || confirmed.Load() != 1 || !strings.Contains(out, "database shop, empty") {
		t.Errorf("%d confirmations: %s (%v)", confirmed.Load(), out, err)
	}
}

// The test certificate covers 127.0.0.1, the name given, and not localhost, under which the replica's server is listed.
func TestAnotherServerMayShowTheCertificateOfTheGivenName(t *testing.T) {
	file := emptyBackup(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.Host, "localhost"):
			_, _ = w.Write(file)
		case r.Method == http.MethodPost:
			_, _ = fmt.Fprintf(w, `{"data": {"fields": ["httpsAddress"], "values": [[%q]]}}`,
				strings.Replace(r.Host, "127.0.0.1", "localhost", 1))
		default:
			w.WriteHeader(http.StatusMisdirectedRequest)
		}
	}))
	server.TLS = &tls.Config{}
	server.StartTLS()
	defer server.Close()
	ca := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := execute(t, "--from", server.URL, "--ca-file", ca, "--to-path", t.TempDir(), "shop"); err != nil {
		t.Error(out, err)
	}
	if _, err := execute(t, "--from", server.URL, "--to-path", t.TempDir(), "shop"); err == nil {
		t.Error("an unknown authority is accepted")
	}
}

func emptyBackup(t *testing.T) []byte {
	var file bytes.Buffer
	if err := backup.Write(&file, backup.Meta{Database: "shop"}, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}
