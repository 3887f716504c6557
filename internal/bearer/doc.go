// Package bearer finds the OIDC token that a command logs in with.
package bearer
