// Package health is the command `graticule health`: a probe for container images without a shell, and the gate
// between the steps of a rolling restart.
package health
