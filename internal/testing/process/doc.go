// Package process starts, waits for, signals and stops the real processes of end-to-end tests: Graticule servers, and
// the programs that they are tested with. e2e/server_process.py does the same for Python.
package process
