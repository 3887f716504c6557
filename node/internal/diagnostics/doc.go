// Package diagnostics is what one server contributes to `graticule diagnose`: its recent log, settings and profiles.
// All of it may be sent to strangers, so free text is kept only where it cannot hold a secret or a graph value.
package diagnostics
