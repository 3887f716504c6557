package redact

import (
	"regexp"
	"slices"
	"strings"

	"graticule/cypher/parser"
	"graticule/graph"
	"graticule/internal/safeurl"
)

var anyURL = regexp.MustCompile(`[A-Za-z][\w+.-]*://[^\s'"]*`)

// URLs returns a value that is a URL, or a text with some, without their credentials and without tokens.
func URLs(text string) string {
	if !strings.Contains(text, "://") {
		return Tokens(text)
	}
	if at := anyURL.FindStringIndex(text); at != nil && at[0] == 0 {
		text = safeurl.Text(text)
	}
	return Tokens(anyURL.ReplaceAllStringFunc(text, safeurl.Text))
}

// sensitiveCall matches the clause and the procedures that take URLs, headers or settings. It is the fast test before
// a text is cut into tokens, and the only one for a text that cannot be.
var sensitiveCall = regexp.MustCompile(`(?is)\bload\b.*\bcsv\b|\bapoc\b.*\b(?:load|import)\b|ConfigValue`)

// passesSecret reports whether a statement may hand a URL with credentials, headers or a secret setting to something
// that takes one. It goes by the position of an argument, so names do not matter. What is computed counts as secret.
func passesSecret(text string, params *graph.Map) bool {
	if !containsAny(text, "load", "import", "configvalue") || !sensitiveCall.MatchString(text) {
		return false
	}
	lexemes, err := parser.Lexemes(text)
	if err != nil {
		return true
	}
	for i, l := range lexemes {
		rest := cursor{lexemes[i:], params}
		switch {
		case l.Kind == parser.Quoted && passesSecret(l.Value, params): // a statement for apoc.periodic.* or a trigger
			return true
		case rest.skip("load", "csv"):
			rest.skip("with", "headers")
			if !rest.skip("from") || !harmlessURL(rest.text()) || !rest.skip("as") {
				return true
			}
		case rest.skip("apoc", ".", "load", "."), rest.skip("apoc", ".", "import", "."):
			rest.left = rest.left[min(1, len(rest.left)):]
			if rest.fetchesWithSecret() {
				return true
			}
		case rest.skip("setConfigValue", "("), rest.skip("checkConfigValue", "("):
			if name, known := rest.text(); !known || secretWord.MatchString(name) || !rest.skip(",") {
				return true
			}
			if value, known := rest.text(); !known || Setting(value) != value || !rest.skip(")") {
				return true
			}
		}
	}
	return false
}

// carriesStatement reports whether a parameter is a statement that may pass a secret, which the others may then hold.
func carriesStatement(params *graph.Map) bool {
	for i := range params.Len() {
		_, v := params.At(i)
		if v.Kind() == graph.KindString && passesSecret(v.AsString(), nil) || v.Kind() == graph.KindMap && carriesStatement(v.AsMap()) {
			return true
		}
	}
	return false
}

func harmlessURL(address string, known bool) bool { return known && safeurl.Text(address) == address }

func containsAny(text string, parts ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// cursor reads the tokens of a statement that may not parse.
type cursor struct {
	left   []parser.Lexeme
	params *graph.Map
}

// skip passes over words and symbols if they come next.
func (c *cursor) skip(words ...string) bool {
	if len(c.left) < len(words) {
		return false
	}
	for i, word := range words {
		if l := c.left[i]; l.Kind != parser.Word && l.Kind != parser.Symbol || !strings.EqualFold(l.Value, word) {
			return false
		}
	}
	c.left = c.left[len(words):]
	return true
}

// text takes a string literal, or a parameter that is a string.
func (c *cursor) text() (_ string, known bool) {
	if len(c.left) == 0 {
		return "", false
	}
	l := c.left[0]
	if c.left = c.left[1:]; l.Kind != parser.Parameter {
		return l.Value, l.Kind == parser.Quoted
	}
	if v, _ := c.params.Get(l.Value); v.Kind() == graph.KindString {
		return v.AsString(), true
	}
	return "", false
}

// fetchesWithSecret reads the arguments of a loader. Those after a file cannot be headers.
func (c *cursor) fetchesWithSecret() bool {
	if !c.skip("(") {
		return true
	}
	address, known := c.text()
	isFile := strings.HasPrefix(address, "file:") || !strings.Contains(address, ":")
	return !harmlessURL(address, known) || !c.skip(")") && (!isFile || !c.skip(","))
}
