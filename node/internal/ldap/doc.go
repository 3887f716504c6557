// Package ldap checks passwords against an LDAP directory and finds the roles of its users.
//
// Each look-up that the cache cannot answer opens one connection and closes it before it returns. Names are escaped
// wherever they enter a distinguished name or a filter. Referrals are not followed, so passwords reach only the
// configured servers.
package ldap
