package apoc

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/text/encoding"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/internal/bom"
	"graticule/internal/csv"
	"graticule/status"
)

// wholeMax limits, in bytes, what must be in memory at once: a decompressed text, or a ZIP archive that is no file.
const wholeMax = 256 << 20

// archiveEntry matches "data.zip!people.json".
var archiveEntry = regexp.MustCompile(`(?i)^(.*\.(zip|tar|tar\.gz|tgz)(?:\?[^!]*)?)!/?(.+)$`)

// fileName returns the path below the import folder that an address stands for; ok is false for another scheme.
// APOC takes name, file:name, file://name, file:///name and the absolute path. host is that of file://host/name.
func fileName(importDir, address string) (name, host string, ok bool) {
	name = address
	if scheme, rest, _ := strings.Cut(address, ":"); strings.EqualFold(scheme, "file") && rest != "" {
		name = rest
		if rest, slashes := strings.CutPrefix(rest, "//"); slashes {
			name = rest
			if at := strings.IndexByte(rest, '/'); at >= 0 {
				host, name = rest[:at], rest[at:]
			}
		}
		if plain, err := url.PathUnescape(name); err == nil {
			name = plain
		}
	} else if strings.Contains(address, "://") {
		return "", "", false
	}
	if dir, err := filepath.Abs(importDir); err == nil && importDir != "" {
		name = strings.TrimPrefix(name, filepath.ToSlash(dir)+"/")
	}
	return name, host, true
}

// readInput passes read the UTF-8 text of a file in the import folder, a URL, an entry of an archive there, or a byte
// array. It applies the `compression` and `charset` of the call.
func (c *call) readInput(source graph.Value, request exec.Request, read func(io.Reader) error) error {
	z, err1 := compressionOf(c.mapping("config"), uncompressed)
	charset, err2 := charsetOf(c.mapping("config"))
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	var in io.Reader
	switch source.Kind() {
	case graph.KindBytes:
		in = bytes.NewReader(source.AsBytes())
	case graph.KindString:
		address, archive, entry := source.AsString(), "", ""
		if m := archiveEntry.FindStringSubmatch(address); m != nil {
			address, archive, entry = m[1], strings.ToLower(m[2]), m[3]
		}
		if name, _, ok := fileName(c.ImportDir(), address); ok {
			address = (&url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(name, "/")}).String()
		}
		file, err := c.OpenWith(address, request)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }()
		if in, err = entryOf(c.Functions(), file, archive, entry); err != nil {
			return err
		}
	default:
		return illegal("the input must be a file name, a URL or a byte array")
	}
	var err error
	if z == uncompressed || z == gzipped { // GZIP and ZIP are known by their first bytes
		in, err = csv.Decompressed(in)
	} else {
		in, err = z.reader(c.Functions(), in)
	}
	if err != nil {
		return err
	}
	if charset == nil {
		charset = encoding.Nop
	}
	return read(bom.NewReaderOf(&whileRunning{c.Functions(), in}, charset))
}

// entryOf opens a file within an archive of some kind; without a kind it returns in.
func entryOf(c *fn.Context, in io.Reader, kind, name string) (_ io.Reader, err error) {
	absent := status.New(status.ExternalResourceFailed, "50N42", "The archive has no file '%s'.", name)
	switch kind {
	case "":
		return in, nil
	case "zip":
		archive, err := openZip(c, in)
		if err != nil {
			return nil, err
		}
		for _, f := range archive.File {
			if path.Clean(f.Name) == name && !f.FileInfo().IsDir() {
				return f.Open()
			}
		}
		return nil, absent
	case "tgz", "tar.gz":
		if in, err = gzip.NewReader(in); err != nil {
			return nil, err
		}
	}
	for archive := tar.NewReader(&whileRunning{c, in}); ; {
		switch header, err := archive.Next(); {
		case errors.Is(err, io.EOF):
			return nil, absent
		case err != nil:
			return nil, err
		case path.Clean(header.Name) == name && header.Typeflag == tar.TypeReg:
			return archive, nil
		}
	}
}

func openZip(c *fn.Context, in io.Reader) (*zip.Reader, error) {
	if file, ok := in.(interface {
		fs.File
		io.ReaderAt
	}); ok {
		info, err := file.Stat()
		if err != nil {
			return nil, err
		}
		return zip.NewReader(file, info.Size())
	}
	data, err := readWhole(c, in)
	if err != nil {
		return nil, err
	}
	return zip.NewReader(bytes.NewReader(data), int64(len(data)))
}

// readWhole is io.ReadAll within wholeMax and the memory of the transaction.
func readWhole(c *fn.Context, in io.Reader) ([]byte, error) {
	const step = 1 << 20
	var all bytes.Buffer
	for in = (&whileRunning{c, in}); all.Len() <= wholeMax; {
		n, err := all.ReadFrom(io.LimitReader(in, step))
		if err := cmp.Or(err, fits(c, 2*int64(all.Len()))); err != nil || n < step {
			return all.Bytes(), err
		}
	}
	return nil, fmt.Errorf("it is larger than %d MiB", wholeMax>>20)
}

// whileRunning is a reader that ends with its statement.
type whileRunning struct {
	c  *fn.Context
	in io.Reader
}

func (r *whileRunning) Read(b []byte) (int, error) {
	if r.c.Alive != nil {
		if err := r.c.Alive(); err != nil {
			return 0, err
		}
	}
	return r.in.Read(b)
}

// inputFailure reports an error of a decoder as one of the call. An error with a status code stays as it is.
func inputFailure(err error) error {
	var known *failure
	switch e := status.As(err); {
	case err == nil:
		return nil
	case errors.As(err, &known):
		return known
	case e != nil:
		return e
	}
	return &failure{"java.io.IOException", "Cannot read the input: " + withoutPath(err).Error()}
}

// withoutPath keeps the server's folders out of a message.
func withoutPath(err error) error {
	if e := (*fs.PathError)(nil); errors.As(err, &e) {
		return e.Err
	}
	return err
}

// unreadable tells the errors that `failOnError: false` hides from those about privileges, limits and termination.
func unreadable(err error) bool {
	if e := status.As(err); e != nil {
		return e.Code == status.ExternalResourceFailed
	}
	f, ok := err.(*failure)
	return ok && f.class == "java.io.IOException"
}

// requestOf makes a request of APOC's headers, among which `method` is the HTTP method, and a payload or null.
func requestOf(headers *graph.Map, payload graph.Value) exec.Request {
	request := exec.Request{Header: http.Header{}, Body: textOr(payload, "")}
	if !payload.IsNull() {
		request.Method = http.MethodPost
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for i := range headers.Len() {
		switch name, v := headers.At(i); {
		case v.IsNull():
			request.Header.Set(name, "")
		case name == "method":
			request.Method = javaText(v)
		default:
			request.Header.Set(name, javaText(v))
		}
	}
	return request
}
