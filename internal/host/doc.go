// Package host is the seam between a server and the machine that it runs on: sockets, name resolution, the disk under
// the stores, the wall clock and the end of the process. A nil *Host is the operating system. The simulator gives each
// of the servers in its process another one.
//
// Timers are not part of it: testing/synctest replaces those.
package host
