package node

import (
	"cmp"

	"graticule/node/internal/httpapi"
)

// originAllowed gives whose pages may read what HTTP answers: everybody's, for they
// must log in with a name and a password, and nobody's where there are no logins.
func (c *Config) originAllowed() string {
	if c.NoAuth {
		return c.AllowedOrigin
	}
	return cmp.Or(c.AllowedOrigin, httpapi.AnyOrigin)
}
