package fulltext

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// SyntaxError is a query that is not in the query language.
type SyntaxError struct {
	Found  string // as the message quotes it
	Column int    // in characters from 0
	reason string // if the query is well formed but has no meaning
}

func (e *SyntaxError) Error() string {
	if e.reason != "" {
		return e.reason
	}
	return fmt.Sprintf("Encountered \"%s\" at line 1, column %d.", e.Found, e.Column)
}

// TextQuerySyntax tells this error from others.
func (e *SyntaxError) TextQuerySyntax() {}

// occur says what a clause means for a match.
type occur uint8

const (
	should occur = iota
	must
	mustNot
)

// A query is a parsed query. field is "" for all fields.
type query interface{}

type (
	boolean struct {
		clauses []clause
	}
	clause struct {
		and   bool // AND stands before it
		occur occur
		query query
	}
	boosted struct {
		query query
		boost float32
	}
	terms struct { // of words, which the analyzer may split
		field, text string
		several     bool // words in a row, whose terms are clauses of the query around them
	}
	phrase struct {
		field, text string
		slop        int
	}
	fuzzy struct {
		field, text string
		edits       float64 // a number of edits, or a similarity below 1
	}
	wildcard struct {
		field, pattern string // ? and *, escaped by \
	}
	regex struct {
		field, pattern string
	}
	between struct {
		field, low, high  string
		lowOpen, highOpen bool
		lowIncl, highIncl bool
	}
	everything struct{}
)

// depthMax bounds how deep queries nest.
const depthMax = 200

// Parse reads a query in Lucene's classic syntax: words, "phrases"~2, AND OR NOT
// && || ! + -, field:, w?ldc*rds, fuzzy~1, /regular expressions/, [a TO b],
// {a TO b}, boosts^2 and parentheses.
func Parse(text string) (query, error) {
	p := &parser{text: text, lexemes: lex(text)}
	q := p.query("", 0)
	if p.expect(lexEnd); p.err != nil {
		return nil, p.err
	}
	return q, nil
}

// parser sees only the end of the text after its first error.
type parser struct {
	text    string
	lexemes []lexeme
	err     error
}

func (p *parser) peek(ahead int) lexKind {
	if p.err != nil || ahead >= len(p.lexemes) {
		return lexEnd
	}
	return p.lexemes[ahead].kind
}

func (p *parser) eat(kind lexKind) (text string, ok bool) {
	if p.peek(0) != kind {
		return "", false
	}
	if kind != lexEnd {
		text, p.lexemes = p.lexemes[0].text, p.lexemes[1:]
	}
	return text, true
}

func (p *parser) skip(kind lexKind) bool {
	_, ok := p.eat(kind)
	return ok
}

func (p *parser) expect(kind lexKind) string {
	text, ok := p.eat(kind)
	if !ok {
		p.unexpected()
	}
	return text
}

func (p *parser) unexpected() {
	switch {
	case p.err != nil:
	case len(p.lexemes) == 0:
		p.err = &SyntaxError{Found: "<EOF>", Column: utf8.RuneCountInString(p.text)}
	default:
		l := p.lexemes[0]
		p.err = &SyntaxError{
			Found: fmt.Sprintf(" \"%.40s\" \"%.40s \"\"", l.text, l.text), Column: utf8.RuneCountInString(p.text[:l.at]),
		}
	}
}

func (p *parser) refuse(reason string) {
	if p.err == nil {
		p.err = &SyntaxError{reason: reason}
	}
}

func (p *parser) query(field string, depth int) query {
	if depth > depthMax {
		p.refuse(fmt.Sprintf("The query nests deeper than %d parentheses.", depthMax))
	}
	var out boolean
	for len(out.clauses) == 0 || p.peek(0) != lexEnd && p.peek(0) != lexClose {
		if p.peek(0) == lexWord && p.plainWord(1) {
			words := []string{p.expect(lexWord)}
			for p.plainWord(0) {
				words = append(words, p.expect(lexWord))
			}
			out.clauses = append(out.clauses, clause{query: terms{field, p.unescape(strings.Join(words, " ")), true}})
			continue
		}
		var c clause
		if len(out.clauses) > 0 && !p.skip(lexOr) {
			c.and = p.skip(lexAnd)
		}
		if p.skip(lexPlus) {
			c.occur = must
		} else if p.skip(lexNot) {
			c.occur = mustNot
		}
		c.query = p.clause(field, depth)
		out.clauses = append(out.clauses, c)
	}
	return out
}

// plainWord reports whether a lexeme is a word to which nothing after it applies. Such words in a row are analyzed as
// one text, so that the keyword analyzer finds New York.
func (p *parser) plainWord(ahead int) bool {
	switch p.peek(ahead + 1) {
	case lexColon, lexStar, lexSlop, lexCaret, lexAnd, lexOr:
		return false
	}
	return p.peek(ahead) == lexWord
}

func (p *parser) clause(field string, depth int) query {
	if kind := p.peek(0); (kind == lexWord || kind == lexStar) && p.peek(1) == lexColon {
		field = p.unescape(p.expect(kind))
		p.expect(lexColon)
	}
	switch kind := p.peek(0); kind {
	case lexOpen:
		p.expect(lexOpen)
		q := p.query(field, depth+1)
		p.expect(lexClose)
		return p.boost(q)
	case lexRangeStart:
		return p.boost(p.between(field))
	case lexWord, lexSign, lexStar, lexWildcard, lexRegexp, lexQuoted:
		text := p.expect(kind)
		slop, sloppy := p.eat(lexSlop)
		q := p.boost(nil)
		if !sloppy {
			slop, _ = p.eat(lexSlop)
		}
		if b, ok := q.(boosted); ok {
			return boosted{p.single(field, kind, text, slop), b.boost}
		}
		return p.single(field, kind, text, slop)
	}
	p.unexpected()
	return nil
}

// single makes the query of one lexeme. slop is "" or begins with ~, and counts as a lone ~ if no number follows.
func (p *parser) single(field string, kind lexKind, text, slop string) query {
	amount, err := strconv.ParseFloat(strings.TrimRight(strings.TrimPrefix(slop, "~"), "fFdD"), 32)
	switch {
	case kind == lexStar && field == "*":
		return everything{}
	case kind == lexStar, kind == lexWildcard:
		return wildcard{field, text}
	case kind == lexRegexp:
		return regex{field, text[1 : len(text)-1]}
	case err == nil && !(amount >= 0):
		p.refuse("The number after ~ must not be negative.")
	case kind == lexQuoted:
		return phrase{field, p.unescape(text[1 : len(text)-1]), int(min(amount, 1<<30))}
	case slop == "":
		return terms{field: field, text: p.unescape(text)}
	case err != nil:
		amount = 2
	case amount > 1 && amount != float64(int64(amount)):
		p.refuse("Fractional edit distances are not allowed!")
	}
	return fuzzy{field, p.unescape(text), amount}
}

func (p *parser) between(field string) query {
	q := between{field: field, lowIncl: p.expect(lexRangeStart) == "["}
	q.low, q.lowOpen = p.bound()
	p.expect(lexTo)
	q.high, q.highOpen = p.bound()
	q.highIncl = p.expect(lexRangeEnd) == "]"
	return q
}

func (p *parser) bound() (text string, open bool) {
	if text, ok := p.eat(lexQuoted); ok {
		return p.unescape(text[1 : len(text)-1]), false
	}
	text, ok := p.eat(lexTo)
	if !ok {
		text = p.expect(lexWord)
	}
	return p.unescape(text), text == "*"
}

// boost parses the ^number after a clause.
func (p *parser) boost(q query) query {
	if !p.skip(lexCaret) {
		return q
	}
	f, err := strconv.ParseFloat(p.expect(lexNumber), 32)
	if err != nil {
		p.refuse("The number after ^ is too large.")
	}
	return boosted{q, float32(f)}
}

// unescape removes the backslashes before characters; \uXXXX is a UTF-16 unit by number.
func (p *parser) unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	var units []uint16
	for s != "" {
		var escaped bool
		switch s, escaped = strings.CutPrefix(s, `\`); {
		case s == "":
			p.refuse("Term can not end with escape character.")
		case escaped && s[0] == 'u':
			n, err := strconv.ParseUint(s[1:min(5, len(s))], 16, 16)
			if err != nil || len(s) < 5 {
				p.refuse(`\u must be followed by four hexadecimal digits.`)
				return ""
			}
			units, s = append(units, uint16(n)), s[5:]
		default:
			r, size := utf8.DecodeRuneInString(s)
			units, s = utf16.AppendRune(units, r), s[size:]
		}
	}
	return string(utf16.Decode(units))
}
