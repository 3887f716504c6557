// Package kit finds the openCypher TCK, which is no part of the repository. It imports nothing of the product, so the
// tests of every package can use it.
package kit
