// Package oidc verifies the bearer tokens of an OpenID Connect provider. Clients run the login flow themselves.
//
// A Provider keeps the discovery document and the signing keys that it last fetched, for as long as a fetch fails. It
// starts no goroutines: its owner calls Refresh periodically, and a token with an unknown key causes a fetch too.
// No error of this package contains a token.
package oidc
