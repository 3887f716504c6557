package local

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"

	"graticule/internal/durable"
)

// Checkpoints is the folder for copies of stores that are being sent. They share files
// with the stores, and keep them on the disk for as long as they are there.
const Checkpoints = "checkpoints"

func (n *Resources) Path(parts ...string) string {
	return filepath.Join(append([]string{n.DataDir}, parts...)...)
}

// ErrDamaged means that a small file is not as it was written.
var ErrDamaged = errors.New("the file is damaged")

// WriteDurably replaces a small file by a line of text and its sum; after a crash it
// holds the old text or the new.
func WriteDurably(file, text string) error {
	if err := durable.Replace(file, fmt.Appendf(nil, "%s\n%08x\n", text, crc32.ChecksumIEEE([]byte(text))), 0o600); err != nil {
		return fmt.Errorf("write %s: %w", file, err)
	}
	return nil
}

// ReadDurable reads the text that writeDurably wrote. One without a sum is of an
// earlier release, or was written by hand.
func ReadDurable(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text, sum, _ := strings.Cut(strings.TrimSpace(string(b)), "\n")
	if text == "" || sum != "" && sum != fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text))) {
		return "", fmt.Errorf("%s: %w", file, ErrDamaged)
	}
	return text, nil
}
