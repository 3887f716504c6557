package bom

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// marks are the byte order marks; that of UTF-32 begins with one of UTF-16.
var marks = []struct {
	mark string
	of   encoding.Encoding
}{
	{"\xef\xbb\xbf", encoding.Nop},
	{"\xff\xfe\x00\x00", utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)},
	{"\x00\x00\xfe\xff", utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)},
	{"\xff\xfe", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)},
	{"\xfe\xff", unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)},
}

const bufferSize = 64 << 10

// NewReader gives the text of in as UTF-8, without its byte order mark. A text that
// has none is given as it is.
func NewReader(in io.Reader) *bufio.Reader { return NewReaderOf(in, encoding.Nop) }

// NewReaderOf is NewReader for a text that has another encoding unless it has a mark.
func NewReaderOf(in io.Reader, of encoding.Encoding) *bufio.Reader {
	r := bufio.NewReaderSize(in, bufferSize)
	begin, _ := r.Peek(4)
	for _, m := range marks {
		if bytes.HasPrefix(begin, []byte(m.mark)) {
			_, _ = r.Discard(len(m.mark))
			of = m.of
			break
		}
	}
	if of == encoding.Nop {
		return r
	}
	return bufio.NewReaderSize(of.NewDecoder().Reader(r), bufferSize)
}
