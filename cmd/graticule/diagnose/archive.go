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
	"time"

	"graticule/internal/objectstore"
)

// unsafeInPath matches what a server's name, which is any text, must not bring into a file name.
var unsafeInPath = regexp.MustCompile(`[^\w-]+`)

func pack(c *cluster, summary string) (*bytes.Buffer, error) {
	files := map[string][]byte{"problems.txt": []byte(summary)}
	if c.roundTrips != nil {
		files["cluster/links.json"] = c.roundTrips
	}
	for name, rows := range c.Tables {
		content, err := json.MarshalIndent(rows, "", "  ")
		if err != nil {
			return nil, err
		}
		files["cluster/"+name+".json"] = content
	}
	for i, s := range c.servers {
		for name, content := range s.files {
			var indented bytes.Buffer
			if strings.HasSuffix(name, ".json") && json.Indent(&indented, content, "", "  ") == nil {
				content = indented.Bytes()
			}
			files[fmt.Sprintf("servers/%d-%.60s/%s", i+1, unsafeInPath.ReplaceAllString(s.Name, "_"), name)] = content
		}
	}
	var archive bytes.Buffer
	zipped := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, err := zipped.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: c.Taken})
		if err == nil {
			_, err = w.Write(files[name])
		}
		if err != nil {
			return nil, err
		}
	}
	return &archive, zipped.Close()
}

// store returns the path of the file, which only its owner can read.
func store(to string, taken time.Time, archive *bytes.Buffer) (string, error) {
	name := "graticule-diagnostics-" + taken.UTC().Format("2006-01-02T15-04-05") + ".zip"
	if strings.HasSuffix(to, ".zip") {
		to, name = filepath.Split(to)
	}
	folder, err := objectstore.OpenFolder(context.Background(), to)
	if err != nil {
		return "", err
	}
	return folder.Locate(name), folder.Put(context.Background(), name, archive)
}
