// Package peerauth decides what another server may ask of this one.
//
// The transport authenticates a peer: it holds a key of the cluster and has a server id. This package authorizes it by
// its state in the local copy of the catalog. It starts no goroutines and holds no locks.
package peerauth
