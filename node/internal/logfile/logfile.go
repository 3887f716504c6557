package logfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// checkInterval is how often a writer looks whether another program has moved or removed the file.
const checkInterval = time.Second

// Config describes a File.
type Config struct {
	Path     string
	Size     int64        // bytes at which it is rotated; default 20 MiB
	Keep     int          // rotated files; default 7
	Fallback *slog.Logger // gets the records that cannot be written
}

// File is a log file. It is created with its first record.
type File struct {
	cfg   Config
	Queue *Queue // set by Queued

	mu      sync.Mutex
	file    *os.File // nil until the next record
	size    int64
	checked time.Time
	failing bool
	closed  bool
}

// New returns a File and touches nothing on disk.
func New(cfg Config) *File {
	cfg.Size, cfg.Keep = cmp.Or(cfg.Size, 20<<20), cmp.Or(cfg.Keep, 7)
	return &File{cfg: cfg}
}

// Name returns the name of the file without its folder.
func (f *File) Name() string { return filepath.Base(f.cfg.Path) }

// Logger returns a logger of all levels that writes to f, with the key "message" as Neo4j has it.
func (f *File) Logger() *slog.Logger {
	rename := func(groups []string, a slog.Attr) slog.Attr {
		if a.Key == slog.MessageKey && len(groups) == 0 {
			a.Key = "message"
		}
		return a
	}
	lines := slog.NewJSONHandler(f, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: rename})
	return slog.New(handler{lines, f.cfg.Fallback.Handler()})
}

// Write appends one line.
func (f *File) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return 0, os.ErrClosed
	}
	err := f.append(line)
	if err != nil && !f.failing {
		f.cfg.Fallback.Error("a log file cannot be written; its records go to this log", "file", f.cfg.Path, "error", err)
	}
	if f.failing = err != nil; f.failing {
		return 0, err
	}
	return len(line), nil
}

func (f *File) append(line []byte) error {
	if f.file != nil && time.Since(f.checked) > checkInterval {
		f.checked = time.Now()
		own, _ := f.file.Stat()
		if named, err := os.Stat(f.cfg.Path); err != nil || !os.SameFile(own, named) || named.Size() != f.size {
			f.release()
		}
	}
	if err := f.open(); err != nil {
		return err
	}
	if f.size > 0 && f.size+int64(len(line)) > f.cfg.Size {
		if err := f.rotate(); err != nil {
			return err
		}
	}
	if _, err := f.file.Write(line); err != nil {
		_ = f.file.Truncate(f.size) // half a line would spoil the next one
		f.release()
		return err
	}
	f.size += int64(len(line))
	return nil
}

func (f *File) open() error {
	if f.file != nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(f.cfg.Path), 0o750); err != nil {
		return err
	}
	file, err := os.OpenFile(f.cfg.Path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o640)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	f.file, f.size, f.checked = file, info.Size(), time.Now()
	return f.endLine()
}

// endLine ends half a line that a crash has left, which would spoil the next one.
func (f *File) endLine() error {
	last := []byte{'\n'}
	if f.size > 0 {
		_, _ = f.file.ReadAt(last, f.size-1) // a device may not be readable
	}
	if last[0] == '\n' {
		return nil
	}
	if _, err := f.file.WriteString("\n"); err != nil {
		f.release()
		return err
	}
	f.size++
	return nil
}

func (f *File) rotate() error {
	f.release()
	for n := f.cfg.Keep; n > 0; n-- {
		if err := os.Rename(f.name(n-1), f.name(n)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return f.open()
}

func (f *File) name(rotations int) string {
	if rotations == 0 {
		return f.cfg.Path
	}
	return fmt.Sprintf("%s.%02d", f.cfg.Path, rotations)
}

func (f *File) release() {
	if f.file != nil {
		_ = f.file.Close() // every write was checked
		f.file = nil
	}
}

// Close closes the file. Later records go to the fallback.
func (f *File) Close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.release()
	f.closed = true
}

type handler struct{ file, fallback slog.Handler }

func (handler) Enabled(context.Context, slog.Level) bool { return true }

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.file.WithAttrs(attrs), h.fallback.WithAttrs(attrs)}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.file.WithGroup(name), h.fallback.WithGroup(name)}
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	if h.file.Handle(ctx, r) == nil {
		return nil
	}
	return h.fallback.Handle(ctx, r)
}
