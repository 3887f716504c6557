// Package idp has in-process identity providers for tests, which listen on loopback: an OpenID Connect issuer with the
// PKCE flow, and an LDAP directory with simple binds, searches and TLS.
package idp
