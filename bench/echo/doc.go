// Command echo measures round trips to a bare TCP echo server in another process, which is the ceiling for Bolt on the
// same machine. It prints round trips a second.
package main
