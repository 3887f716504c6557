//go:build !linux

package graphstore

import "github.com/cockroachdb/pebble/v2/vfs"

// sparseFile gives no space back on this system: the page file only reuses it.
type sparseFile struct{ vfs.File }
