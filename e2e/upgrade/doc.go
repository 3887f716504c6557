// Package upgrade runs server processes of a release and of this one side by side. Its tests are skipped
// unless GRATICULE_RELEASED and GRATICULE_CURRENT name the two binaries, as `make upgrade-test` does for each
// release. GRATICULE_RELEASED_LEVEL is the format level of the released one.
package upgrade
