package parser

import (
	"strings"

	"graticule/cypher/ast"
)

// LexemeKind is the class of a Lexeme.
type LexemeKind uint8

// The classes of lexemes.
const (
	Symbol LexemeKind = iota
	Word              // a keyword or a name, also in backticks
	Number
	Quoted    // a string literal
	Parameter // its value is the name without the dollar sign
)

// Lexeme is one token of a statement, with its value unescaped.
type Lexeme struct {
	ast.Span
	Kind  LexemeKind
	Value string
}

// Lexemes returns the tokens of a text, without its spaces and comments.
func Lexemes(text string) ([]Lexeme, error) {
	tokens, err := lexUpTo(text, TextMax)
	if err != nil {
		return nil, err
	}
	kinds := [...]LexemeKind{
		tokIdent: Word, tokEscaped: Word, tokInt: Number, tokFloat: Number, tokString: Quoted, tokParam: Parameter, tokPunct: Symbol,
	}
	out := make([]Lexeme, len(tokens)-1)
	for i := range out {
		t := tokens[i]
		out[i] = Lexeme{ast.Span{Start: t.start, End: t.end}, kinds[t.kind], t.text}
	}
	return out, nil
}

// WithoutComments returns a text with one space wherever it has spaces and comments, or as it is if it is malformed.
func WithoutComments(text string) string {
	lexemes, err := Lexemes(text)
	if err != nil {
		return text
	}
	var b strings.Builder
	for i, l := range lexemes {
		if i > 0 && l.Start > lexemes[i-1].End {
			b.WriteByte(' ')
		}
		b.WriteString(l.Text(text))
	}
	return b.String()
}
