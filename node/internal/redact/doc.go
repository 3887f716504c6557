// Package redact removes passwords from statements, parameters and metadata before they are logged or shown to other
// users. Its functions are pure, and hide too much rather than too little.
package redact
