package diagnosis

import (
	"fmt"
	"strings"
	"unicode"
)

const consequencesShown = 8

// Summary returns the problems as text for a terminal.
func Summary(c *Cluster, problems []Problem) string {
	answered, servers := 0, 0
	f := findings{Cluster: c}
	for _, s := range c.Servers {
		if f.absence(s) == emptyFolder { // it is counted under its new id
			continue
		}
		if servers++; s.Answered() {
			answered++
		}
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%d of %d servers answered. Problems: %d.\n", answered, servers, len(problems))
	for _, p := range problems {
		fmt.Fprintf(&text, "\n%s: %s\n", p.Severity, printable(p.Text))
		for i, q := range p.Consequences {
			if i == consequencesShown {
				fmt.Fprintf(&text, "  - and %d more\n", len(p.Consequences)-i)
				break
			}
			fmt.Fprintf(&text, "  - %s\n", printable(q.Text))
		}
		fmt.Fprintf(&text, "  %s\n  See %s#%s\n", printable(p.Remedy), Page, p.Kind)
	}
	return text.String()
}

// printable keeps a server's name, which is any text, from forging lines or steering the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text)
}
