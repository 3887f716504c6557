package cdc

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"sync"

	"graticule/internal/durable"
)

// output holds the printed lines and the cursor file. It is safe for concurrent use.
type output struct {
	stdout, stderr io.Writer
	cursor         string // path; "" for none

	mu        sync.Mutex
	lines     *bufio.Writer // into stdout
	positions positions     // where the next run goes on, once lines is flushed
	moved     bool          // positions differ from the cursor file
	accepted  bool          // advance was called
}

func (o *output) write(line []byte) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(line) > o.lines.Available() { // each write ends with a whole line, also if the process is killed after it
		_ = o.lines.Flush() // the next write fails too
	}
	if _, err := o.lines.Write(line); err != nil {
		return fmt.Errorf("write events: %w", err)
	}
	return nil
}

func (o *output) logf(format string, args ...any) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_, _ = fmt.Fprintf(o.stderr, "graticule: "+format+"\n", args...) // there is nowhere else to report to
}

// advance records that the lines of a database up to an identifier are printed. "" forgets the database.
func (o *output) advance(database, id string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.moved = o.moved || o.positions[database] != id || !o.accepted
	o.accepted = true
	if o.positions[database] = id; id == "" {
		delete(o.positions, database)
	}
}

// checkpoint writes out the printed lines, and then their positions.
func (o *output) checkpoint() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if err := o.lines.Flush(); err != nil {
		return fmt.Errorf("write events: %w", err)
	}
	if o.cursor == "" || !o.moved || len(o.positions) == 0 {
		return nil
	}
	if file, ok := o.stdout.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			if err := file.Sync(); err != nil {
				return fmt.Errorf("write events: %w", err)
			}
		}
	}
	if err := durable.Replace(o.cursor, o.positions.encode(), 0o600); err != nil {
		return fmt.Errorf("save the cursor: %w", err)
	}
	o.moved = false
	return nil
}
