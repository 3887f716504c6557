package exec

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"strings"
	"time"
	"unicode/utf8"

	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/internal/csv"
	"graticule/internal/safeurl"
	"graticule/status"
)

// Limits of LOAD CSV.
const (
	csvTimeout  = 10 * time.Second // until an HTTP server begins to answer
	csvFieldMax = 2 << 20          // characters of one field, as Neo4j's buffer
)

// loadCSV compiles LOAD CSV: a row for each record of a file below the import
// folder, or of an HTTP(S) resource.
func (c *compiler) loadCSV(l *ast.LoadCSV) stage {
	c.Serial = true
	source := c.Expr(l.URL)
	var terminator eval.Expr
	if l.FieldTerminator != nil {
		terminator = c.Expr(l.FieldTerminator)
	}
	slot := c.Bind(l.Variable.Value, eval.AnyVar)
	return flat(func(r *eval.Run, f eval.Frame, emit func() error) (err error) {
		v, err := source(r, f)
		if err != nil {
			return err
		}
		if v.Kind() != graph.KindString {
			return fn.TypeError("LOAD CSV needs the address as a STRING, got %s", fn.ToText(v))
		}
		comma := ','
		if terminator != nil {
			t, err := terminator(r, f)
			if err != nil {
				return err
			}
			if t.Kind() != graph.KindString || utf8.RuneCountInString(t.AsString()) != 1 {
				return status.New(status.SyntaxError, "42001", "CSV field terminator can only be one character wide")
			}
			comma, _ = utf8.DecodeRuneInString(t.AsString())
		}
		defer func() {
			if cause := r.Check(); err != nil && cause != nil {
				err = cause // the reader was ended with the statement
			}
		}()
		in, err := openCSV(r.Ctx, executionOf(r).env.Imports, v.AsString(), Request{})
		if err != nil {
			return err
		}
		defer in.Close()
		r.CSVFile = v.AsString()
		defer func() { r.CSVFile, r.CSVLine = "", 0 }()
		plain, err := decompressed(in)
		if err != nil {
			return status.New(status.ExternalResourceFailed, "50N42", "Cannot load from URL '%s': %v", safeurl.Text(v.AsString()), err)
		}
		return readCSV(r, plain, comma, l.Headers, func(row graph.Value) error {
			f[slot] = row
			return emit()
		})
	})
}

// readCSV gives each record after the headers as a list or a map.
func readCSV(r *eval.Run, in io.Reader, comma rune, headers bool, emit func(graph.Value) error) error {
	records := csv.NewReader(in, comma)
	records.Strict, records.Backslash = true, !executionOf(r).env.Imports.StandardQuotes
	doubts := csvDoubts{run: r, records: records, comma: comma}
	var names []string
	for n := int64(1); ; n++ {
		record, err := nextRecord(records)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		doubts.row(len(record), len(names))
		if headers && names == nil {
			names = make([]string, len(record))
			for i, v := range record {
				if !v.IsNull() {
					names[i] = v.AsString()
				}
			}
			doubts.header(names)
			continue
		}
		row := graph.List(record)
		if headers {
			m := graph.NewMap(len(names))
			for i, name := range names {
				value := graph.Null
				if i < len(record) {
					value = record[i]
				}
				m.Put(name, value)
			}
			row = graph.MapOf(m)
		}
		if err := r.Alive(); err != nil {
			return err
		}
		r.CSVLine = n
		if err := emit(row); err != nil {
			if err != errClosed && executionOf(r).csvFailure == "" {
				last := ""
				if !records.More() {
					last = " (which is the last row in the file)"
				}
				executionOf(r).csvFailure = fmt.Sprintf("Failure when processing file '%s' on line %d%s.", strings.TrimPrefix(safeurl.Text(r.CSVFile), "file:"), n, last)
			}
			return err
		}
	}
}

// openCSV opens a resource. A file: address is a path below the import folder,
// which nothing leads out of, symbolic links included.
func openCSV(ctx context.Context, from Imports, address string, request Request) (io.ReadCloser, error) {
	if from.Refused != nil {
		return nil, from.Refused
	}
	shown := safeurl.Text(address)
	fail := func(format string, args ...any) error {
		return status.New(status.ExternalResourceFailed, "50N42", "Cannot load from URL '%s': %s", shown, fmt.Sprintf(format, args...))
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme == "" {
		return nil, status.New(status.ExternalResourceFailed, "50N42", "Invalid URL '%s': no protocol: %s ()", shown, shown)
	}
	switch u.Scheme {
	case "file":
		if u.Host != "" || u.RawQuery != "" {
			return nil, fail("file URL may not contain an authority section (i.e. it should be 'file:///') or a query")
		}
		if from.NoFiles {
			return nil, fail("configuration property 'dbms.security.allow_csv_import_from_file_urls' is false")
		}
		if from.Dir == "" {
			return nil, fail("no import folder is set (server.directories.import)")
		}
		root, err := os.OpenRoot(from.Dir)
		if err != nil {
			return nil, fail("the import folder cannot be opened")
		}
		defer root.Close()
		name := strings.TrimPrefix(path.Clean("/"+u.Path), "/")
		if name == "" {
			return nil, fail("it names no file")
		}
		file, err := root.Open(name)
		if err != nil {
			return nil, fail("Couldn't load the external resource at: %s ()", shown)
		}
		return file, nil
	case "http", "https":
		resp, err := fetch(ctx, from, address, request)
		if denied := status.As(err); denied != nil {
			return nil, denied
		}
		var blocked blockedError
		if errors.As(err, &blocked) {
			return nil, fail("%v", blocked)
		}
		if err != nil {
			return nil, fail("%v", safeurl.Cause(err))
		}
		if resp.StatusCode != http.StatusOK && (request.Method == "" || resp.StatusCode/100 != 2) {
			resp.Body.Close()
			return nil, fail("the server answered %s", resp.Status)
		}
		return resp.Body, nil
	}
	return nil, status.New(status.ExternalResourceFailed, "50N42", "Invalid URL '%s': unknown protocol: %s ()", shown, u.Scheme)
}
