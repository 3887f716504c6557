package apoc

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
)

// xmlDeclarationMax is how far into a document its declaration is looked for.
const xmlDeclarationMax = 4096

// xmlText does what encoding/xml leaves out, and returns the UTF-8 text for it: it applies the encoding and the version
// of the declaration, and turns white space in attribute values into blanks (XML 1.0, section 3.3.3). With decoded, the
// declared encoding is ignored. The declaration's target becomes XML, under which the decoder does not look at it.
func xmlText(in io.Reader, decoded bool) (io.Reader, error) {
	text := bufio.NewReaderSize(in, xmlDeclarationMax)
	head, err := text.Peek(xmlDeclarationMax)
	for order, begin := range map[unicode.Endianness]string{unicode.LittleEndian: "<\x00", unicode.BigEndian: "\x00<"} {
		if !decoded && bytes.HasPrefix(head, []byte(begin)) && (err == nil || err == io.EOF) {
			return xmlText(unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder().Reader(text), true)
		}
	}
	if err != nil && err != io.EOF {
		return nil, err
	}
	out := &xmlNormalizer{in: text}
	rest, declared := bytes.CutPrefix(bytes.TrimLeft(head, " \t\r\n"), []byte("<?xml"))
	declaration, _, _ := bytes.Cut(rest, []byte("?>"))
	if !declared || len(rest) == 0 || rest[0] > ' ' {
		return out, nil
	}
	values := map[string]string{}
	for _, m := range xmlPseudoAttribute.FindAllStringSubmatch(string(declaration), -1) {
		values[m[1]] = m[2]
	}
	if version := cmp.Or(values["version"], "1.0"); version != "1.0" && version != "1.1" {
		return nil, &xml.SyntaxError{Line: 1, Msg: fmt.Sprintf("XML version %.20q is not supported", version)}
	}
	out.version11 = values["version"] == "1.1"
	copy(head[len(head)-len(rest)-len("xml"):], "XML") // in the buffer of text
	// UTF-16 and UTF-32 are decoded by now, or the declaration would not have been found.
	if name := values["encoding"]; !decoded && name != "" && !strings.HasPrefix(strings.ToUpper(name), "UTF") {
		charset := xmlCharset(name)
		if charset == nil {
			return nil, &xml.SyntaxError{Line: 1, Msg: fmt.Sprintf("the encoding %.40q is not supported", name)}
		}
		out.in = bufio.NewReader(charset.NewDecoder().Reader(text))
	}
	return out, nil
}

// xmlCharset returns nil for an unknown name. IANA's come first, because the web's ISO-8859-1 is windows-1252.
func xmlCharset(name string) encoding.Encoding {
	if e, _ := ianaindex.IANA.Encoding(name); e != nil && !strings.Contains(strings.ToUpper(name), "ASCII") {
		return e
	}
	e, _ := htmlindex.Get(name)
	return e
}

// xmlNormalizer follows the markup just far enough to know where attribute values are.
type xmlNormalizer struct {
	in        *bufio.Reader
	version11 bool

	until    string // the end of the comment, CDATA section or processing instruction that is being read
	pending  []byte // of until, once it is found
	inTag    bool
	quote    byte // of the attribute value that is being read
	newlines int  // replaced in that value; they follow it, so that line numbers stay right
}

func (x *xmlNormalizer) Read(b []byte) (n int, err error) {
	for ; n < len(b) && (n == 0 || x.in.Buffered() > 0); n++ {
		if b[n], err = x.next(); err != nil {
			break
		}
	}
	return n, err
}

// skip consumes a text if it comes next.
func (x *xmlNormalizer) skip(text string) bool {
	found := x.ahead(text)
	if found {
		_, _ = x.in.Discard(len(text)) // it is buffered
	}
	return found
}

func (x *xmlNormalizer) ahead(text string) bool {
	b, _ := x.in.Peek(len(text))
	return string(b) == text
}

func (x *xmlNormalizer) next() (byte, error) {
	if len(x.pending) > 0 {
		c := x.pending[0]
		x.pending = x.pending[1:]
		return c, nil
	}
	if x.newlines > 0 && x.quote == 0 {
		x.newlines--
		return '\n', nil
	}
	c, err := x.in.ReadByte()
	switch {
	case err != nil:
		return 0, err
	case c == '\r':
		_ = x.skip("\n") || x.version11 && x.skip("\u0085")
		c = '\n'
	case x.version11 && (c == 0xC2 && x.skip("\x85") || c == 0xE2 && x.skip("\x80\xA8")): // U+0085 and U+2028
		c = '\n'
	}
	switch {
	case x.until != "":
		if c == x.until[0] && x.skip(x.until[1:]) {
			x.pending, x.until = []byte(x.until[1:]), ""
		}
	case x.quote != 0 && c == '\n':
		x.newlines++
		c = ' '
	case x.quote != 0 && c == '\t':
		c = ' '
	case x.quote != 0:
		if c == x.quote {
			x.quote = 0
		}
	case x.inTag && (c == '"' || c == '\''):
		x.quote = c
	case x.inTag:
		x.inTag = c != '>'
	case c != '<':
	case x.skip("!--"):
		x.pending, x.until = []byte("!--"), "-->"
	case x.ahead("![CDATA["):
		x.until = "]]>"
	case x.ahead("?"):
		x.until = "?>"
	default:
		x.inTag = true
	}
	return c, nil
}
