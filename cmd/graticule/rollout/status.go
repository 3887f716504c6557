package rollout

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"unicode"
)

// progress is where one server stands.
type progress struct {
	name, version, running, wanted, since string
	waitsFor                              string // "" once it has carried out its script
}

// judge compares a server's script with its status object, which is empty if there is none. A server that
// the cluster has dropped need not report: its machine may be dead.
func judge(name, script, status string, dropped bool) progress {
	reported := assignments(status)
	p := progress{
		name: name, wanted: assignments(script)["REVISION"], waitsFor: reported["waiting"],
		version: reported["version"], running: reported["revision"], since: reported["since"],
	}
	hash := sha256.Sum256([]byte(script))
	switch {
	case dropped && slices.Contains(strings.Fields(assignments(script)["REMOVED"]), name):
		p.running, p.wanted, p.waitsFor = "dropped", "dropped", ""
	case reported["script"] == "":
		p.waitsFor = "its machine to report; see journalctl -u graticule-update there"
	case reported["script"] != hex.EncodeToString(hash[:]):
		p.waitsFor = "its machine to fetch the new script"
	}
	return p
}

// assignments reads name=value lines; the first of a name counts. Control characters must not reach a terminal.
func assignments(text string) map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		if _, seen := values[name]; !ok || seen {
			continue
		}
		if name == strings.ToUpper(name) { // a variable of the script
			value = strings.Trim(value, "'")
		}
		values[name] = strings.Map(func(r rune) rune {
			if unicode.IsControl(r) {
				return ' '
			}
			return r
		}, value)
	}
	return values
}
