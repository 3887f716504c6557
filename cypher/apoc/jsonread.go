package apoc

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"graticule/graph"
)

// jsonDepth bounds how deep lists and objects of a document may lie within each other.
const jsonDepth = 1000

// jsonReader reads the values of a text one after the other. Beside JSON it takes
// names without quotes, single quotes, comments, NaN and Infinity.
type jsonReader struct {
	text string
	at   int

	linesBefore int // of the input that the text is a part of
}

func (r *jsonReader) failure(class, format string, args ...any) error {
	before := r.text[:min(r.at, len(r.text))]
	line := r.linesBefore + strings.Count(before, "\n") + 1
	column := utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:]) + 1
	return &failure{"com.fasterxml.jackson.core." + class, fmt.Sprintf(format, args...) + fmt.Sprintf(" (line %d, column %d)", line, column)}
}

func (r *jsonReader) ended() error {
	return r.failure("io.JsonEOFException", "Unexpected end-of-input")
}

func (r *jsonReader) unexpected(wanted string) error {
	if r.at >= len(r.text) {
		return r.ended()
	}
	c, _ := utf8.DecodeRuneInString(r.text[r.at:])
	return r.failure("JsonParseException", "Unexpected character ('%c' (code %d)): expected %s", c, c, wanted)
}

// space goes on to what is neither space nor comment.
func (r *jsonReader) space() {
	for r.at < len(r.text) {
		rest := r.text[r.at:]
		switch end := 0; {
		case strings.IndexByte(" \t\r\n", rest[0]) >= 0:
			r.at++
		case strings.HasPrefix(rest, "//"):
			if end = strings.IndexAny(rest, "\r\n"); end < 0 {
				end = len(rest)
			}
			r.at += end
		case strings.HasPrefix(rest, "/*"):
			if end = strings.Index(rest, "*/"); end < 0 {
				return
			}
			r.at += end + 2
		default:
			return
		}
	}
}

// next goes behind a sign, if it comes next.
func (r *jsonReader) next(sign byte) bool {
	r.space()
	if r.at < len(r.text) && r.text[r.at] == sign {
		r.at++
		return true
	}
	return false
}

func (r *jsonReader) value(depth int) (graph.Value, error) {
	if depth > jsonDepth {
		return graph.Null, r.failure("exc.StreamConstraintsException", "Document nesting depth exceeds %d", jsonDepth)
	}
	r.space()
	if r.at >= len(r.text) {
		return graph.Null, r.ended()
	}
	switch c := r.text[r.at]; {
	case c == '{':
		return r.object(depth)
	case c == '[':
		return r.list(depth)
	case c == '"' || c == '\'':
		s, err := r.quoted()
		return graph.String(s), err
	case c == '-' || '0' <= c && c <= '9':
		return r.number()
	}
	begin := r.at
	switch word := r.word(); word {
	case "true":
		return graph.True, nil
	case "false":
		return graph.False, nil
	case "null":
		return graph.Null, nil
	case "NaN":
		return graph.Float(math.NaN()), nil
	case "Infinity":
		return graph.Float(math.Inf(1)), nil
	case "":
		return graph.Null, r.unexpected("a value")
	default:
		r.at = begin
		return graph.Null, r.failure("JsonParseException", "Unrecognized token '%s'", word)
	}
}

func (r *jsonReader) list(depth int) (graph.Value, error) {
	r.at++
	out := []graph.Value{}
	if r.next(']') {
		return graph.List(out), nil
	}
	for {
		v, err := r.value(depth + 1)
		if err != nil {
			return graph.Null, err
		}
		out = append(out, v)
		if r.next(']') {
			return graph.List(out), nil
		}
		if !r.next(',') {
			return graph.Null, r.unexpected("a comma between the entries of a list")
		}
	}
}

func (r *jsonReader) object(depth int) (graph.Value, error) {
	r.at++
	out := &graph.Map{}
	if r.next('}') {
		return graph.MapOf(out), nil
	}
	for {
		r.space()
		var name string
		var err error
		if r.at < len(r.text) && (r.text[r.at] == '"' || r.text[r.at] == '\'') {
			name, err = r.quoted()
		} else if name = r.word(); name == "" {
			err = r.unexpected("the name of a field")
		}
		if err != nil {
			return graph.Null, err
		}
		if !r.next(':') {
			return graph.Null, r.unexpected("a colon behind the name of a field")
		}
		v, err := r.value(depth + 1)
		if err != nil {
			return graph.Null, err
		}
		out.Put(name, v)
		if r.next('}') {
			return graph.MapOf(out), nil
		}
		if !r.next(',') {
			return graph.Null, r.unexpected("a comma between the fields of an object")
		}
	}
}

func (r *jsonReader) word() string {
	begin := r.at
	for r.at < len(r.text) && (wordLetter(rune(r.text[r.at])) || r.text[r.at] == '$' || r.text[r.at] >= utf8.RuneSelf) {
		r.at++
	}
	return r.text[begin:r.at]
}

func (r *jsonReader) number() (graph.Value, error) {
	begin := r.at
	digits := func() {
		for r.at < len(r.text) && '0' <= r.text[r.at] && r.text[r.at] <= '9' {
			r.at++
		}
	}
	if r.text[r.at] == '-' {
		if r.at++; strings.HasPrefix(r.text[r.at:], "Infinity") {
			r.at += len("Infinity")
			return graph.Float(math.Inf(-1)), nil
		}
	}
	first := r.at
	if digits(); r.at == first {
		return graph.Null, r.unexpected("a digit")
	}
	if r.text[first] == '0' && r.at > first+1 {
		return graph.Null, r.failure("JsonParseException", "Invalid numeric value: Leading zeroes not allowed")
	}
	whole := true
	if r.at < len(r.text) && r.text[r.at] == '.' {
		whole = false
		r.at++
		if part := r.at; part == len(r.text) || r.text[part] < '0' || r.text[part] > '9' {
			return graph.Null, r.unexpected("a digit")
		}
		digits()
	}
	if r.at < len(r.text) && r.text[r.at]|0x20 == 'e' {
		whole = false
		if r.at++; r.at < len(r.text) && (r.text[r.at] == '+' || r.text[r.at] == '-') {
			r.at++
		}
		digits()
	}
	text := r.text[begin:r.at]
	if whole {
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return graph.Null, r.failure("exc.InputCoercionException", "Numeric value (%s) out of range of long", text)
		}
		return graph.Int(n), nil
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil && !math.IsInf(f, 0) {
		return graph.Null, r.unexpected("a digit")
	}
	return graph.Float(f), nil
}

func (r *jsonReader) quoted() (string, error) {
	quote := r.text[r.at]
	r.at++
	begin := r.at
	var b []byte // once there was an escape
	for ; r.at < len(r.text); r.at++ {
		switch c := r.text[r.at]; {
		case c == quote:
			s := r.text[begin:r.at]
			r.at++
			if b != nil {
				s = string(append(b, s...))
			}
			return s, nil
		case c < ' ':
			return "", r.failure("JsonParseException", "Illegal unquoted character ((CTRL-CHAR, code %d)): has to be escaped using backslash to be included in string value", c)
		case c == '\\':
			b = append(b, r.text[begin:r.at]...)
			if r.at++; r.at == len(r.text) {
				return "", r.ended()
			}
			if c = r.text[r.at]; c != 'u' {
				if at := strings.IndexByte("bfnrt", c); at >= 0 {
					c = "\b\f\n\r\t"[at]
				}
				b = append(b, c)
				begin = r.at + 1
				continue
			}
			x, err := r.hex()
			if err != nil {
				return "", err
			}
			if utf16.IsSurrogate(x) && strings.HasPrefix(r.text[r.at+1:], "\\u") {
				before := r.at
				r.at += 2
				y, err := r.hex()
				if err != nil {
					return "", err
				}
				if pair := utf16.DecodeRune(x, y); pair != utf8.RuneError {
					x = pair
				} else {
					r.at = before
				}
			}
			b = utf8.AppendRune(b, x)
			begin = r.at + 1
		}
	}
	return "", r.ended()
}

// hex reads the four digits behind the u at hand, and stays at the last.
func (r *jsonReader) hex() (rune, error) {
	if r.at+4 >= len(r.text) {
		r.at = len(r.text)
		return 0, r.ended()
	}
	n, err := strconv.ParseUint(r.text[r.at+1:r.at+5], 16, 16)
	if err != nil {
		return 0, r.failure("JsonParseException", "%q are no hexadecimal digits", r.text[r.at+1:r.at+5])
	}
	r.at += 4
	return rune(n), nil
}
