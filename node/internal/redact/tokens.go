package redact

import (
	"regexp"
	"strings"

	"graticule/cypher/parser"
)

// tokenStart is `{"` and a letter in base64, with which the header of a JSON Web Token begins.
const tokenStart = "eyJ"

var token = regexp.MustCompile(tokenStart + `[\w-]{8,}\.[\w-]{8,}\.[\w.-]*`)

// Tokens returns a text without the JSON Web Tokens in it.
func Tokens(text string) string {
	if !strings.Contains(text, tokenStart) {
		return text
	}
	return token.ReplaceAllLiteralString(text, mask)
}

// Literals returns a statement without its literals and comments, or "" if it does not parse.
func Literals(text string) string {
	for _, version := range []int{5, 25} {
		if _, err := parser.Parse(text, parser.Config{Version: version}); err == nil {
			return parser.Obfuscated(text, mask)
		}
	}
	return ""
}

var clientSecret = regexp.MustCompile(`(?i)((?:secret|password|assertion|api[-_]?key|access_token)\s*=)[^;]*`)

// Setting returns the value of a setting, which may be a URL or have the form "key=value;key=value", without its secrets.
func Setting(value string) string {
	parts := []string{value}
	if at := anyURL.FindStringIndex(value); at == nil || at[0] > 0 {
		parts = strings.Split(value, ";")
	}
	for i, part := range parts {
		parts[i] = URLs(part)
	}
	return clientSecret.ReplaceAllString(strings.Join(parts, ";"), "${1}*****")
}
