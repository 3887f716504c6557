// Package netblock matches the target of an outgoing connection against blocked networks.
package netblock
