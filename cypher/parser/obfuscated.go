package parser

import "strings"

// Obfuscated returns a statement without comments, and with mask in place of each string, number and boolean. It is
// empty for a text that has no tokens of Cypher.
func Obfuscated(text, mask string) string {
	tokens, err := lex(text)
	if err != nil {
		return ""
	}
	var b strings.Builder
	end := 0
	for _, t := range tokens {
		if t.start > end && b.Len() > 0 && t.kind != tokEOF {
			b.WriteByte(' ')
		}
		end = t.end
		word := text[t.start:t.end]
		if t.kind == tokString || t.kind == tokInt || t.kind == tokFloat ||
			t.kind == tokIdent && (strings.EqualFold(word, "true") || strings.EqualFold(word, "false")) {
			word = mask
		}
		b.WriteString(word)
	}
	return b.String()
}
