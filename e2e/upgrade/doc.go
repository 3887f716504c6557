// Package upgrade runs server processes of the previous release and of this one side by side. Its tests are skipped
// unless GRATICULE_RELEASED and GRATICULE_CURRENT name the two binaries, as `make upgrade-test` does.
package upgrade
