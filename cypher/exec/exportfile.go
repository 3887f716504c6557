package exec

import (
	"cmp"
	"crypto/rand"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"graticule/status"
)

// ExportFile is a new file in the import folder. It replaces one of its name only at Commit.
type ExportFile struct {
	root            *os.Root
	file            *os.File
	name, temporary string
}

// MayExport tells whether procedures may write files.
func (c *ProcedureContext) MayExport() bool { return executionOf(c.run).env.Imports.Export }

// Create begins a file by its path below the import folder, which nothing leads out of, symbolic links included.
func (c *ProcedureContext) Create(name string) (_ *ExportFile, err error) {
	to := executionOf(c.run).env.Imports
	f := &ExportFile{name: strings.TrimPrefix(path.Clean("/"+name), "/")}
	switch {
	case to.Refused != nil:
		return nil, to.Refused
	case !to.Export || to.Dir == "":
		return nil, f.failure(errors.New("it needs apoc.export.file.enabled and an import folder (server.directories.import)"))
	case !filepath.IsLocal(strings.TrimLeft(name, "/")):
		return nil, f.failure(errors.New("the path does not lie within the import folder"))
	}
	if f.root, err = os.OpenRoot(to.Dir); err != nil {
		return nil, f.failure(err)
	}
	f.temporary = path.Join(path.Dir(f.name), ".export-"+rand.Text())
	if f.file, err = f.root.OpenFile(f.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644); err != nil {
		return nil, f.failure(cmp.Or(err, f.root.Close()))
	}
	return f, nil
}

// failure gives the cause without the server's paths.
func (f *ExportFile) failure(err error) error {
	if err == nil {
		return nil
	}
	return status.New(status.ProcedureCallFailed, "50N42", "Cannot export to '%s': %v", f.name, cmp.Or(errors.Unwrap(err), err))
}

// Write appends to the file.
func (f *ExportFile) Write(b []byte) (int, error) {
	n, err := f.file.Write(b)
	return n, f.failure(err)
}

// Commit gives the file its name.
func (f *ExportFile) Commit() error {
	err := cmp.Or(f.file.Sync(), f.file.Close())
	if err == nil {
		err = f.root.Rename(f.temporary, f.name)
	}
	return f.failure(err)
}

// Close removes the file unless it was committed.
func (f *ExportFile) Close() {
	_, _, _ = f.file.Close(), f.root.Remove(f.temporary), f.root.Close()
}
