// Package console serves the web console, a TypeScript application whose sources are in src.
//
// `make console` builds it into dist/app, which is embedded here and never committed. A binary built without that
// step has no console, and the server shows the small page of package queryapi instead. The application reads its
// data from the Query API and from /console/api; this package serves static files only and starts no goroutines.
package console
