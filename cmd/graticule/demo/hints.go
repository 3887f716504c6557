package demo

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"graticule/console"
)

// printHints prints commands that work when pasted into another terminal, in any directory.
func printHints(out io.Writer, l Layout, password string) {
	// The console's address is a secondary's, which never leads: the page stays up when the leader is killed.
	primary, secondary := l.Servers()[0], l.Servers()[1]
	note := ""
	if !console.Built() {
		note = " (a simple page: `make build` with Node.js adds the full console)"
	}
	_, _ = fmt.Fprintf(out, `
Console  http://%[1]s%[2]s
Drivers  neo4j://%[3]s
Log in as neo4j with the password %[4]s. In another terminal, try:
  curl -u %[5]s http://%[6]s/db/neo4j/cluster/status
  %[7]s demo kill %[8]s
  %[7]s demo start %[8]s
Ctrl-C stops everything.
`, secondary.HTTP, note, primary.Bolt, password, shellWord("neo4j:"+password), primary.HTTP, program(), primary.Name)
}

// program returns the shell word that starts this executable.
func program() string {
	self, err := os.Executable()
	if found, _ := exec.LookPath("graticule"); err != nil || found == self {
		return "graticule"
	}
	return shellWord(self)
}

var plainWord = regexp.MustCompile(`^[\w/.:@+-]+$`)

func shellWord(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
