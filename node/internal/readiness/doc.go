// Package readiness holds what load balancers are told beyond "the server has started": whether it is in contact with
// a quorum, whether its disk hangs, and whether it is draining before a stop. Only Disk has lasting goroutines: one
// writes, and another watches it and never touches the disk.
package readiness
