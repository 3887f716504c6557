// Package httpclient is how the backup, restore and health commands talk to a server's HTTP port: their common flags
// for credentials and trust, plain requests, and administration statements through the Query API.
package httpclient
