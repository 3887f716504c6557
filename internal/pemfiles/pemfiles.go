package pemfiles

import (
	"os"
	"path/filepath"
)

// Read gives the content of a file, or of all files in a folder.
func Read(name string) (all []byte, err error) {
	if !isFolder(name) {
		return os.ReadFile(name)
	}
	entries, err := os.ReadDir(name)
	for _, e := range entries {
		if file := filepath.Join(name, e.Name()); !isFolder(file) { // a mounted secret holds links to folders
			text, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			all = append(append(all, text...), '\n')
		}
	}
	return all, err
}

func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}
