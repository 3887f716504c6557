package csv

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"graticule/internal/bom"
)

// RecordMax is how many bytes a record may have, line ends in quotes included.
const RecordMax = 32 << 20

// ErrLong means that a record has more than RecordMax bytes.
var ErrLong = fmt.Errorf("a record is larger than %d MiB", RecordMax>>20)

// A QuoteError is a quote without its end.
type QuoteError struct{ Line int64 } // in which it began

func (e *QuoteError) Error() string {
	return fmt.Sprintf("Missing end for quote (\") which started on line %d", e.Line)
}

// An AfterQuoteError is text between a closing quote and the end of its field.
type AfterQuoteError struct {
	Line         int64 // in which the field began
	Field, After string
	Backslash    bool // the record has a backslash before a quote
}

func (e *AfterQuoteError) Error() string {
	return fmt.Sprintf("the field %.60q, which starts on line %d, has characters after its closing quote: %.20q",
		e.Field, e.Line, e.After)
}

// Reader reads records. A field in quotes may hold anything, its quotes doubled.
type Reader struct {
	// These may be changed before the first record.
	Quote     byte // '"' at first
	Backslash bool // within quotes, \" is a quote and \\ a backslash; true at first
	Strict    bool // text after a closing quote is an error, not part of the field
	Trim      bool // blanks outside quotes are dropped

	in     *bufio.Reader
	ahead  []byte // of in, behind the last line
	comma  []byte
	line   int64
	first  int64  // line in which the record began
	record []byte // as it came
	at     int    // in record
	text   []byte // of fields that do not stand in record as they are
	fields [][]byte
}

// NewReader reads from in, whose fields are parted by comma. It is UTF-8 unless it
// begins with the byte order mark of UTF-16 or UTF-32.
func NewReader(in io.Reader, comma rune) *Reader {
	return &Reader{Quote: '"', Backslash: true, in: bom.NewReader(in), comma: utf8.AppendRune(nil, comma)}
}

// Line gives the line, from 1, in which the last record ended.
func (r *Reader) Line() int64 { return r.line }

// FirstLine gives the line in which the last record began.
func (r *Reader) FirstLine() int64 { return r.first }

// Raw gives the last record as it stands in the input, with bytes that are not UTF-8.
func (r *Reader) Raw() []byte { return r.record }

// More tells whether anything follows the last record.
func (r *Reader) More() bool {
	if len(r.ahead) > 0 {
		return true
	}
	_, err := r.in.Peek(1)
	return err == nil
}

// Next gives the next record that is not an empty line; io.EOF after the last. A field
// is nil when nothing stands there, and empty when an empty text does. All hold until
// the next call.
func (r *Reader) Next() ([][]byte, error) {
	for {
		r.record, r.at, r.text, r.fields = r.record[:0], 0, r.text[:0], r.fields[:0]
		r.first = r.line + 1
		if err := r.more(); err != nil {
			return nil, err
		}
		for end := false; !end; {
			var field []byte
			var err error
			if field, end, err = r.field(); err != nil {
				return nil, err
			}
			r.fields = append(r.fields, field)
		}
		if len(r.fields) != 1 || r.fields[0] != nil {
			return r.fields, nil
		}
	}
}

// more adds a line to the record; it ends with \n, \r\n or \r.
func (r *Reader) more() error {
	for begun := len(r.record); ; {
		if len(r.ahead) == 0 {
			var err error
			r.ahead, err = r.in.ReadSlice('\n')
			switch {
			case err == nil, errors.Is(err, bufio.ErrBufferFull), errors.Is(err, io.EOF) && len(r.ahead) > 0:
			case errors.Is(err, io.EOF) && len(r.record) > begun:
				r.line++
				return nil
			default:
				return err
			}
		}
		part := r.ahead
		if i := bytes.IndexByte(part, '\r') + 1; i > 0 && !bytes.Equal(part[i:], []byte{'\n'}) {
			part = part[:i]
		}
		r.ahead = r.ahead[len(part):]
		if r.record = append(r.record, part...); len(r.record) > RecordMax {
			return ErrLong
		}
		if last := part[len(part)-1]; last == '\n' || last == '\r' && !r.halfEnd() {
			r.line++
			return nil
		}
	}
}

// halfEnd tells whether the \n of a line end stands behind what was read at once.
func (r *Reader) halfEnd() bool {
	if len(r.ahead) > 0 {
		return false
	}
	next, _ := r.in.Peek(1)
	return len(next) > 0 && next[0] == '\n'
}

// field reads one field; end tells that its record is over.
func (r *Reader) field() (field []byte, end bool, err error) {
	for r.Trim && r.at < len(r.record) && r.record[r.at] != r.comma[0] && (r.record[r.at] == ' ' || r.record[r.at] == '\t') {
		r.at++
	}
	begun := r.line
	if r.at < len(r.record) && r.record[r.at] == r.Quote {
		if field, err = r.quoted(); err != nil {
			return nil, false, err
		}
	}
	rest := r.record[r.at:]
	i := bytes.Index(rest, r.comma)
	if end = i < 0; end {
		r.at = len(r.record)
		if rest = bytes.TrimSuffix(rest, []byte{'\n'}); len(rest) > 0 && rest[len(rest)-1] == '\r' {
			rest = rest[:len(rest)-1]
		}
	} else {
		r.at += i + len(r.comma)
		rest = rest[:i]
	}
	if r.Trim {
		rest = bytes.TrimSpace(rest)
	}
	switch {
	case field == nil && len(rest) > 0:
		field = rest
	case len(rest) > 0 && r.Strict:
		return nil, false, &AfterQuoteError{begun, string(field), string(rest), bytes.Contains(r.record, []byte{'\\', r.Quote})}
	case len(rest) > 0: // behind the quotes
		r.text = append(r.text, rest...)
		field = r.text[len(r.text)-len(rest)-len(field):]
	}
	if !utf8.Valid(field) {
		field = []byte(string([]rune(string(field)))) // each wrong byte is a replacement character
	}
	return field, end, nil
}

// quoted reads a text in quotes into r.text.
func (r *Reader) quoted() ([]byte, error) {
	begun, start := r.line, len(r.text)
	r.at++
	for {
		rest := r.record[r.at:]
		i := bytes.IndexByte(rest, r.Quote)
		if i >= 0 {
			rest = rest[:i]
		}
		if escape := bytes.IndexByte(rest, '\\'); escape >= 0 && r.Backslash {
			i = escape
		}
		if i < 0 {
			r.text = append(r.text, r.record[r.at:]...)
			r.at = len(r.record)
			if err := r.more(); errors.Is(err, io.EOF) {
				return nil, &QuoteError{begun}
			} else if err != nil {
				return nil, err
			}
			continue
		}
		r.text = append(r.text, r.record[r.at:r.at+i]...)
		r.at += i + 1
		special, next := r.record[r.at-1], byte(0)
		if r.at < len(r.record) {
			next = r.record[r.at]
		}
		switch {
		case next == r.Quote, special == '\\' && next == '\\':
			r.text = append(r.text, next)
			r.at++
		case special == '\\':
			r.text = append(r.text, special)
		default:
			if r.text == nil {
				r.text = []byte{}
			}
			return r.text[start:len(r.text):len(r.text)], nil
		}
	}
}
