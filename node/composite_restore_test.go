package node_test

import (
	"bytes"
	"net/http"
	"testing"

	"graticule/catalog/export"
	"graticule/replication/backup"
)

func TestCompositesComeBackWithTheSystemBackup(t *testing.T) {
	if simulated(t, TestCompositesComeBackWithTheSystemBackup) {
		return
	}
	c := startCluster(t, "eu")
	admin := c.driver("bolt", c.members[0])
	c.userWith(admin, "restricted", "DENY CREATE COMPOSITE DATABASE ON DBMS")
	c.administer(admin,
		adminStep{"GRANT ROLE admin TO restricted", ""},
		adminStep{"CREATE COMPOSITE DATABASE shop", ""},
		adminStep{"CREATE ALIAS shop.eu FOR DATABASE neo4j", ""})
	_, file := c.backup(c.members[0], "/db/system/backup", "neo4j", testPassword)
	content, err := backup.ReadDocument(bytes.NewReader(file), export.FileName, export.MaxSize)
	if err != nil {
		t.Fatal(err)
	}
	c.administer(admin, adminStep{"DROP COMPOSITE DATABASE shop CASCADE ALIASES", ""})

	restore := func(user string, wantCode int, wantRows string) {
		t.Helper()
		url := "http://" + c.members[0].cfg.HTTP.Listen + "/db/system/restore"
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/json")
		req.SetBasicAuth(user, testPassword)
		r, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = r.Body.Close()
		if r.StatusCode != wantCode {
			t.Errorf("restore as %s: got status %d, want %d", user, r.StatusCode, wantCode)
		}
		c.administer(admin, adminStep{"SHOW DATABASE shop YIELD constituents", wantRows})
	}
	restore("restricted", http.StatusForbidden, "")
	restore("neo4j", http.StatusOK, "[[shop.eu]]")
	restore("neo4j", http.StatusOK, "[[shop.eu]]") // over the existing one
}
