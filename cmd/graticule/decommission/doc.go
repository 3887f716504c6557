// Package decommission is `graticule decommission`: it deallocates and drops servers with the commands that an
// administrator would type. It keeps no state, so it can be run again after any failure. steps.go decides without I/O.
package decommission
