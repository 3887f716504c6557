// Package rolemap parses the settings that map an identity provider's groups to roles.
package rolemap
