package diagnose

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"graticule/internal/objectstore"
)

// unsafeInPath matches what a server's name, which is any text, must not bring into a file name.
var unsafeInPath = regexp.MustCompile(`[^\w-]+`)

// writeArchive returns the path of the file, which only its owner can read.
func writeArchive(to string, c *cluster, summary string) (string, error) {
	files := map[string][]byte{"problems.txt": []byte(summary)}
	for name, rows := range c.tables {
		content, err := json.MarshalIndent(rows, "", "  ")
		if err != nil {
			return "", err
		}
		files["cluster/"+name+".json"] = content
	}
	for i, s := range c.servers {
		for name, content := range s.files {
			var indented bytes.Buffer
			if strings.HasSuffix(name, ".json") && json.Indent(&indented, content, "", "  ") == nil {
				content = indented.Bytes()
			}
			files[fmt.Sprintf("servers/%d-%.60s/%s", i+1, unsafeInPath.ReplaceAllString(s.name, "_"), name)] = content
		}
	}
	var archive bytes.Buffer
	zipped := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, err := zipped.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: c.taken})
		if err == nil {
			_, err = w.Write(files[name])
		}
		if err != nil {
			return "", err
		}
	}
	if err := zipped.Close(); err != nil {
		return "", err
	}
	name := "graticule-diagnostics-" + c.taken.UTC().Format("2006-01-02T15-04-05") + ".zip"
	if strings.HasSuffix(to, ".zip") {
		to, name = filepath.Split(to)
	}
	folder, err := objectstore.OpenFolder(context.Background(), to)
	if err != nil {
		return "", err
	}
	return folder.Locate(name), folder.Put(context.Background(), name, &archive)
}
