// Package freeport gives tests addresses of the loopback for servers that must
// know each other's address before they listen.
package freeport
