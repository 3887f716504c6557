package apoc

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"graticule/cypher/fn"
	"graticule/graph"
)

const (
	jsonMax    = 64 << 20 // bytes of one value of a JSON input
	jsonGrowth = 12       // from the text "0," to a value
	jsonChunk  = 1 << 20  // bytes of a line after which its values are read without waiting for its end
)

// jsonScanner follows the brackets, strings and comments of lenient JSON, to find where a text may be cut.
type jsonScanner struct {
	depth  int
	within byte // the quote of a string; '/' or '*' in a comment; 0 elsewhere
	last   byte
}

// outside takes the next byte and tells whether all brackets, strings and comments are closed after it.
func (s *jsonScanner) outside(b byte) bool {
	last := s.last
	s.last = b
	switch {
	case s.within == '/':
		if b == '\n' || b == '\r' {
			s.within = 0
		}
	case s.within == '*':
		if last == '*' && b == '/' {
			s.within, s.last = 0, 0
		}
	case s.within != 0:
		if last == '\\' {
			s.last = 0
		} else if b == s.within || b == '\n' { // the reader refuses a string that a line ends in
			s.within = 0
		}
	case b == '"', b == '\'', last == '/' && (b == '/' || b == '*'):
		s.within, s.last = b, 0
	case b == '{', b == '[':
		s.depth++
	case b == '}', b == ']':
		s.depth--
	}
	return s.depth <= 0 && s.within == 0
}

// eachJSON passes on the values of an input one by one, so that JSON lines of any length need little memory.
func eachJSON(c *fn.Context, input io.Reader, each func(graph.Value) error) error {
	var scanner jsonScanner
	var chunk []byte
	for in, lines := bufio.NewReader(input), 0; ; {
		b, err := in.ReadByte()
		atEnd := errors.Is(err, io.EOF)
		if !atEnd {
			if err != nil {
				return err
			}
			if chunk = append(chunk, b); len(chunk) > jsonMax {
				return fmt.Errorf("a value is larger than %d MiB; use JSON lines, one value a line", jsonMax>>20)
			}
			if !scanner.outside(b) || b != '\n' && (len(chunk) < jsonChunk || b != '}' && b != ']') {
				continue
			}
		}
		if err := readJSONChunk(c, chunk, lines, each); err != nil || atEnd {
			return err
		}
		lines, chunk = lines+bytes.Count(chunk, []byte{'\n'}), chunk[:0]
	}
}

func readJSONChunk(c *fn.Context, chunk []byte, linesBefore int, each func(graph.Value) error) error {
	if err := fits(c, jsonGrowth*int64(len(chunk))); err != nil {
		return err
	}
	if !utf8.Valid(chunk) {
		return failed("the text is not UTF-8 (in the value that begins on line %d)", linesBefore+1)
	}
	r := jsonReader{text: string(chunk), linesBefore: linesBefore}
	for r.space(); r.at < len(r.text); r.space() {
		v, err := r.value(0)
		if err == nil {
			err = each(v)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
