// Package auth logs users in, locks out repeated failures, and resolves what a user may do. A login is checked by the
// catalog, an LDAP directory or an OpenID Connect provider, and yields a Principal. Grants belong to one state of the
// catalog and are rebuilt when it changes.
//
// Its only goroutines are those of RefreshKeys.
package auth
