package fulltext

import (
	"strings"
	"unicode/utf8"
)

type lexKind uint8

const (
	lexEnd lexKind = iota
	lexInvalid
	lexAnd
	lexOr
	lexPlus
	lexNot  // NOT, ! or -
	lexSign // +, - or ! before a space: a word, not an operator
	lexOpen
	lexClose
	lexColon
	lexStar
	lexCaret
	lexNumber // only after lexCaret
	lexSlop   // ~ and what follows it
	lexWord
	lexWildcard
	lexQuoted
	lexRegexp
	lexRangeStart
	lexTo
	lexRangeEnd
)

// A lexeme is a word or an operator of a query.
type lexeme struct {
	kind lexKind
	text string
	at   int // in bytes
}

const querySpaces = " \t\n\r\u3000"

var operators = map[string]lexKind{
	"AND": lexAnd, "&&": lexAnd, "OR": lexOr, "||": lexOr, "NOT": lexNot, "!": lexNot, "-": lexNot, "+": lexPlus,
	"(": lexOpen, ")": lexClose, ":": lexColon, "*": lexStar, "^": lexCaret, "[": lexRangeStart, "{": lexRangeStart,
}

// lex cuts a query into the longest lexemes, up to the first that is invalid.
func lex(text string) (out []lexeme) {
	inRange, last := false, lexEnd
	for rest := text; last != lexInvalid; {
		if last != lexCaret {
			rest = strings.TrimLeft(rest, querySpaces)
		}
		if rest == "" {
			break
		}
		var size int
		switch {
		case last == lexCaret:
			last, size = lexNumber, numberSize(rest)
		case inRange:
			last, size = lexInRange(rest)
		default:
			last, size = lexOne(rest)
		}
		if size == 0 {
			_, size = utf8.DecodeRuneInString(rest)
			last = lexInvalid
		}
		inRange = last == lexRangeStart || inRange && last != lexRangeEnd
		out, rest = append(out, lexeme{last, rest[:size], len(text) - len(rest)}), rest[size:]
	}
	return out
}

// lexOne gives the kind and size of the lexeme that s begins with; size 0 if there is none.
func lexOne(s string) (lexKind, int) {
	switch s[0] {
	case '+', '-', '!':
		if r, _ := utf8.DecodeRuneInString(s[1:]); strings.ContainsRune(querySpaces, r) {
			return lexSign, 1
		}
		return operators[s[:1]], 1
	case '(', ')', ':', '^', '[', '{':
		return operators[s[:1]], 1
	case '"':
		for i := 1; i < len(s); i++ {
			switch s[i] {
			case '\\':
				i++
			case '"':
				return lexQuoted, i + 1
			}
		}
		return lexQuoted, 0
	case '/':
		return lexRegexp, delimitedSize(s)
	case '~':
		return lexSlop, 1 + wordSize(s[1:], "")
	}
	size := wordSize(s, "*?")
	if kind, ok := operators[s[:size]]; ok {
		return kind, size
	}
	if wordSize(s, "") < size {
		return lexWildcard, size
	}
	return lexWord, size
}

func lexInRange(s string) (lexKind, int) {
	size := strings.IndexAny(s, " ]}")
	switch {
	case size == 0:
		return lexRangeEnd, 1
	case size < 0:
		size = len(s)
	}
	if s[0] == '"' {
		if quoted := delimitedSize(s); quoted > 2 && quoted >= size {
			return lexQuoted, quoted
		}
	}
	if s[:size] == "TO" {
		return lexTo, size
	}
	return lexWord, size
}

// delimitedSize measures s up to the next unescaped copy of its first byte, or else up to the last escaped one.
func delimitedSize(s string) (size int) {
	for i := 1; i < len(s); i++ {
		if s[i] == s[0] {
			if size = i + 1; s[i-1] != '\\' {
				break
			}
		}
	}
	return size
}

// wordSize measures the characters of a word, among which it counts those of also.
func wordSize(s, also string) int {
	at := 0
	for at < len(s) {
		r, size := utf8.DecodeRuneInString(s[at:])
		if r == '\\' && at+1 < len(s) {
			_, escaped := utf8.DecodeRuneInString(s[at+1:])
			size += escaped
		} else if strings.ContainsRune(querySpaces+`!():^[]"{}~*?\/`, r) && !strings.ContainsRune(also, r) {
			break
		}
		at += size
	}
	return at
}

func numberSize(s string) int {
	digits := func(s string) int { return len(s) - len(strings.TrimLeft(s, "0123456789")) }
	size := digits(s)
	if fraction, ok := strings.CutPrefix(s[size:], "."); ok && size > 0 && digits(fraction) > 0 {
		size += 1 + digits(fraction)
	}
	return size
}
