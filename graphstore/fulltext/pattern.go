package fulltext

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// wildcardPattern translates ? and * into a regular expression, and passes the text between them through normal.
func wildcardPattern(pattern string, normal func(string) string) string {
	var b, literal strings.Builder
	flush := func(then string) {
		b.WriteString(regexp.QuoteMeta(normal(literal.String())) + then)
		literal.Reset()
	}
	escaped := false
	for _, r := range pattern {
		switch {
		case escaped || !strings.ContainsRune(`\*?`, r):
			literal.WriteRune(r)
			escaped = false
		case r == '\\':
			escaped = true
		case r == '*':
			flush(".*")
		default:
			flush(".")
		}
	}
	flush("$")
	return "(?s)^" + b.String()
}

// goPattern translates a regular expression from Lucene's syntax, in which ^ and $ are characters, "text" is literal,
// @ is any text, # is none and <1-12> is a number in a range.
func goPattern(pattern string) (string, error) {
	refuse := func(why string) (string, error) {
		return "", &SyntaxError{reason: fmt.Sprintf("The regular expression /%.100s/ %s.", pattern, why)}
	}
	if len(pattern) > patternMax/8 {
		return refuse(fmt.Sprintf("is longer than %d bytes", patternMax/8))
	}
	var out []string // atoms with their repetitions, and operators
	var groups []int // where the open ones begin in out
	for rest := []rune(pattern); len(rest) > 0; {
		r, piece := rest[0], regexp.QuoteMeta(string(rest[0]))
		rest = rest[1:]
		afterAtom := len(out) > 0 && out[len(out)-1] != "|" && out[len(out)-1] != "(?:"
		var inner string
		if closer := map[rune]rune{'"': '"', '<': '>', '{': '}'}[r]; closer != 0 && (r != '{' || afterAtom) {
			var closed bool
			if inner, _, closed = strings.Cut(string(rest), string(closer)); !closed {
				return refuse("lacks a closing " + string(closer))
			}
			rest = rest[len([]rune(inner))+1:]
		}
		switch {
		case r == '~', r == '&' && afterAtom:
			return refuse("uses the operator " + string(r) + ", which is not supported")
		case r == '\\':
			if len(rest) == 0 {
				return refuse("ends with a backslash")
			}
			piece, rest = escapedCharacter(rest[0]), rest[1:]
		case r == '[':
			if piece, rest = characterClass(rest); piece == "" {
				return refuse("lacks a closing ]")
			}
		case r == '"':
			piece = "(?:" + regexp.QuoteMeta(inner) + ")"
		case r == '<':
			if piece = numberRange(inner); piece == "" {
				return refuse("has a range that is not of the form <1-12>")
			}
		case r == '@':
			piece = "(?:.*)"
		case r == '#':
			piece = `[^\x00-\x{10ffff}]`
		case r == '.', r == '|' && afterAtom:
			piece = string(r)
		case r == '(':
			piece, groups = "(?:", append(groups, len(out))
		case r == ')' && len(groups) > 0:
			from := groups[len(groups)-1]
			piece, out, groups = strings.Join(out[from:], "")+")", out[:from], groups[:len(groups)-1]
		case r == ')' && afterAtom:
			return refuse("lacks an opening (")
		case afterAtom && strings.ContainsRune("?*+{", r):
			if piece = string(r); r == '{' {
				piece += inner + "}"
			}
			piece, out = "(?:"+out[len(out)-1]+piece+")", out[:len(out)-1]
		}
		if out = append(out, piece); len(piece) > patternMax || len(groups) > depthMax {
			return refuse("is too complex")
		}
	}
	if len(groups) > 0 {
		return refuse("lacks a closing )")
	}
	return "(?s)^(?:" + strings.Join(out, "") + ")$", nil
}

// patternMax bounds the bytes of one translated group.
const patternMax = 1 << 16

func escapedCharacter(r rune) string {
	if strings.ContainsRune("dDsSwW", r) {
		return `\` + string(r)
	}
	return fmt.Sprintf(`\x{%x}`, r)
}

// characterClass translates what follows [, and returns the rest; "" if it is not closed.
func characterClass(s []rune) (class string, rest []rune) {
	b := []byte("[")
	if len(s) > 0 && s[0] == '^' {
		b, s = append(b, '^'), s[1:]
	}
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == ']' && i > 0:
			return string(b) + "]", s[i+1:]
		case s[i] == '\\' && i+1 < len(s):
			i++
			b = append(b, escapedCharacter(s[i])...)
		case s[i] == '-' && i > 0:
			b = append(b, '-')
		default:
			b = fmt.Appendf(b, `\x{%x}`, s[i])
		}
	}
	return "", nil
}

// numberRange translates "1-12". Bounds of equal width ask for that width; otherwise leading zeros are free.
func numberRange(bounds string) string {
	from, to, _ := strings.Cut(bounds, "-")
	low, lowErr := strconv.ParseUint(from, 10, 31)
	high, highErr := strconv.ParseUint(to, 10, 31)
	if lowErr != nil || highErr != nil {
		return ""
	}
	zeros, width := "0*", 0
	if len(from) == len(to) {
		zeros, width = "", len(from)
	}
	var blocks []string // each is a prefix and any digits after it
	for n, last := min(low, high), max(low, high); n <= last; {
		size, digits := uint64(1), 0
		for n > 0 && n%(10*size) == 0 && n+10*size-1 <= last {
			size, digits = 10*size, digits+1
		}
		blocks, n = append(blocks, fmt.Sprintf(`%0*d\d{%d}`, max(0, width-digits), n/size, digits)), n+size
	}
	return "(?:" + zeros + "(?:" + strings.Join(blocks, "|") + "))"
}
