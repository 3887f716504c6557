package node_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"graticule/node"
)

// A setting that may change while the server runs holds for the next transaction.
func TestSettingsChangeWhileRunning(t *testing.T) {
	timeout := func(c *node.Config, v string) (err error) {
		if c.TransactionTimeout, err = time.ParseDuration(v); c.TransactionTimeout < 0 {
			err = errors.New("below 0s")
		}
		return err
	}
	log := &journal{}
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.Logger = log.logger()
		cfg.Settings = []node.Setting{
			{Name: "db.logs.query.enabled", Value: "OFF", Live: true, Read: func(c *node.Config, v string) error { c.QueryLog.Enabled = v == "INFO"; return nil }},
			{Name: "db.transaction.timeout", Value: "0s", Started: "0s", Default: "0s", Valid: "A duration.", Live: true, Read: timeout},
			{Name: "server.region", Value: "here", Started: "here"},
		}
	}, "here")
	d := c.driver("bolt", c.members[0])
	const slow = "UNWIND range(1, 1000000000) AS x RETURN count(x % 7) AS n"
	c.run(d, "CALL dbms.setConfigValue('db.transaction.timeout', '20ms')", nil)
	if _, _, err := c.autoCommit(d, slow); err == nil || !strings.Contains(err.Error(), "TransactionTimedOut") {
		t.Errorf("a long statement after the change: %v", err)
	}
	shown := func() []any {
		return c.run(d, "SHOW SETTINGS 'db.transaction.timeout' YIELD value, startupValue, isDynamic, isExplicitlySet, validValues", nil)[0]
	}
	if got := shown(); got[0] != "20ms" || got[1] != "0s" || got[2] != true || got[3] != true || got[4] != "A duration." {
		t.Errorf("the changed setting is shown as %v", got)
	}
	c.run(d, "CALL dbms.setConfigValue('db.transaction.timeout', '')", nil)
	if got := shown(); got[0] != "0s" || got[3] != false {
		t.Errorf("the setting that got its default back is shown as %v", got)
	}
	for _, x := range []struct{ set, text string }{{"OFF", "RETURN 'quiet'"}, {"INFO", "RETURN 'loud'"}} { // on the same connection
		c.run(d, "CALL dbms.setConfigValue('db.logs.query.enabled', $v)", map[string]any{"v": x.set})
		c.run(d, x.text, nil)
	}
	if log.has("quiet") || !log.has("loud") {
		t.Error("the query log does not follow its setting")
	}
	for _, x := range []struct {
		name, value, message string
		valid                bool
	}{
		{"db.transaction.timeout", "1s", "", true},
		{"db.transaction.timeout", "-1s", "Failed to validate '-1s' for 'db.transaction.timeout': below 0s", false},
		{"server.region", "there", "requires restart", true},
		{"server.regio", "there", "Setting `server.regio` not found", false},
	} {
		args := map[string]any{"name": x.name, "value": x.value}
		if got := c.run(d, "CALL dbms.checkConfigValue($name, $value)", args)[0]; got[0] != x.valid || got[1] != x.message {
			t.Errorf("%s = %s: checked as %v", x.name, x.value, got)
		}
		_, _, err := c.autoCommit(d, "CALL dbms.setConfigValue('"+x.name+"', '"+x.value+"')")
		if (err == nil) != (x.message == "") {
			t.Errorf("%s = %s: set with %v", x.name, x.value, err)
		}
	}
}
