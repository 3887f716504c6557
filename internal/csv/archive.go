package csv

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// zipMax is how large a ZIP archive may be that does not come from a file.
const zipMax = 64 << 20

// Decompressed gives the text of a resource, whatever way it is packed: GZIP, or
// the only file of a ZIP archive. Other archives and binary formats are an error.
func Decompressed(in io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(in)
	mark, _ := buffered.Peek(4)
	var text io.Reader = buffered
	var err error
	switch {
	case bytes.HasPrefix(mark, []byte{0x1f, 0x8b}):
		text, err = gzip.NewReader(buffered)
	case bytes.HasPrefix(mark, []byte("PK\x03\x04")), bytes.HasPrefix(mark, []byte("PK\x05\x06")):
		text, err = onlyOfZip(in, buffered)
	}
	if err != nil {
		return nil, err
	}
	buffered = bufio.NewReader(text)
	if _, err := buffered.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	head, _ := buffered.Peek(buffered.Buffered()) // does not wait for more of a slow stream
	for _, f := range foreignFormats {
		if len(head) > f.at && bytes.HasPrefix(head[f.at:], []byte(f.mark)) {
			return nil, fmt.Errorf("it is %s; only text is read, plain or as one file in GZIP or ZIP", f.name)
		}
	}
	return buffered, nil
}

var foreignFormats = []struct {
	at         int
	mark, name string
}{
	{0, "\x1f\x8b", "compressed twice"}, {0, "PK\x03\x04", "compressed twice"},
	{257, "ustar\x00", "a tar archive"}, {257, "ustar  \x00", "a tar archive"},
	{4, "1AY&SY", "compressed with bzip2"}, {0, "\xfd7zXZ", "compressed with xz"},
	{0, "\x28\xb5\x2f\xfd", "compressed with Zstandard"}, {0, "\x04\x22\x4d\x18", "compressed with LZ4"},
	{0, "7z\xbc\xaf", "a 7z archive"}, {0, "Rar!\x1a", "a RAR archive"},
	{0, "PAR1\x15", "a Parquet file"}, {0, "\xd0\xcf\x11\xe0", "an Excel workbook"},
}

func onlyOfZip(in, buffered io.Reader) (io.Reader, error) {
	var archive *zip.Reader
	if file, ok := in.(*os.File); ok {
		info, err := file.Stat()
		if err != nil {
			return nil, err
		}
		if archive, err = zip.NewReader(file, info.Size()); err != nil {
			return nil, err
		}
	} else {
		data, err := io.ReadAll(io.LimitReader(buffered, zipMax+1))
		if err != nil {
			return nil, err
		}
		if len(data) > zipMax {
			return nil, fmt.Errorf("the archive is larger than %d bytes", zipMax)
		}
		if archive, err = zip.NewReader(bytes.NewReader(data), int64(len(data))); err != nil {
			return nil, err
		}
	}
	var only *zip.File
	for _, f := range archive.File {
		switch {
		case f.Name == "[Content_Types].xml", strings.HasPrefix(f.Name, "docProps/"), strings.HasPrefix(f.Name, "xl/"):
			return nil, errors.New("it is an Excel workbook: save the sheet as CSV")
		case f.FileInfo().IsDir(), hidden(f.Name):
		case only != nil:
			return nil, fmt.Errorf("the archive holds more than one file: %s and %s", only.Name, f.Name)
		default:
			only = f
		}
	}
	if only == nil {
		return nil, errors.New("the archive holds no file")
	}
	return only.Open()
}

// hidden tells that a file in an archive is one that file managers add.
func hidden(name string) bool {
	return strings.HasPrefix(name, ".") || strings.Contains(name, "/.") || strings.Contains(name, "__MACOSX")
}
