// Package readiness holds what load balancers are told beyond "the server has started": whether it is in contact with
// a quorum, and whether it is draining before a stop. It works only when asked and starts no lasting goroutines.
package readiness
