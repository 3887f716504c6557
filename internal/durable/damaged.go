package durable

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2"
)

// ErrDamaged matches every error that says that stored bytes are not as they were written.
var ErrDamaged = errors.New("the store is damaged")

// A FileError names a damaged file. It matches ErrDamaged.
type FileError struct {
	Path string
	Err  error
}

func (e *FileError) Error() string {
	cause, _, _ := strings.Cut(e.Err.Error(), "\n")
	return e.Path + " is damaged: " + cause
}

func (e *FileError) Unwrap() []error { return []error{ErrDamaged, e.Err} }

// Damaged tells whether an error of a store that is opened means that its files are
// not as they were written: changed, cut off or gone.
func Damaged(err error) bool {
	if err == nil || errors.Is(err, ErrDamaged) || Unreadable(err) || pebble.IsCorruptionError(err) || errors.Is(err, fs.ErrNotExist) {
		return err != nil
	}
	text := err.Error() // of those that have no value of their own
	return strings.Contains(text, "object size mismatch") || strings.Contains(text, "invalid key=value syntax")
}
