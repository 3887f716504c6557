package consoleapi

import (
	"net/url"
	"slices"
	"strings"
	"time"
)

// params reads optional query parameters and remembers an invalid one.
type params struct {
	url.Values
	err error
}

func (p *params) check(name string, ok bool, want string) {
	if !ok && p.Get(name) != "" {
		p.err = invalid("The parameter %s must be %s, not %.100q.", name, want, p.Get(name))
	}
}

func (p *params) duration(name string) time.Duration {
	d, err := time.ParseDuration(p.Get(name))
	p.check(name, err == nil && d >= 0, "a duration such as 250ms")
	return d
}

func (p *params) time(name string) time.Time {
	t, err := time.Parse(time.RFC3339, p.Get(name))
	p.check(name, err == nil, "a time such as 2026-01-31T12:00:00Z")
	return t
}

// choice returns one of the choices, by default the first.
func (p *params) choice(name string, choices ...string) string {
	i := slices.Index(choices, p.Get(name))
	p.check(name, i >= 0, "one of "+strings.Join(choices, ", "))
	return choices[max(i, 0)]
}
