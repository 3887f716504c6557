// Package local describes the server that this process is: its identity, its data folder, and the resources that all
// components share. It holds no policy and starts no goroutines.
package local
