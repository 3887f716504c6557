package redact

import (
	"regexp"
	"strings"

	"graticule/cypher/parser"
	"graticule/graph"
)

const (
	mask       = "******"
	quotedMask = "'" + mask + "'"
)

var (
	secretWord = regexp.MustCompile(`(?i)passw(or)?d|\bpwd\b|credential|secret|seedURI|authorization[` + "`" + `'"]?\s*:|api[-_]?key`)
	// secretKey matches further keys of maps, whose words are too common to look for in any text.
	secretKey = regexp.MustCompile(`(?i)(?:authorization|token|cookie|headers|assertion)$`)
	// secretURL matches a user part, also an unescaped or concatenated one, the signatures of presigned URLs, and a query
	// that goes on in another literal. URLs takes care of other queries.
	secretURL = regexp.MustCompile(`(?is)://(?:[^/]*@|[^/\s:]*:.*@|\S*[?&][\w-]*(?:sig|signature|token|key)=|\S*\?\S*['"]\s*(?:\+|\|\|))`)
	// userCommand matches where a password may follow even if the keyword is mistyped.
	userCommand = regexp.MustCompile(`(?i)\b(?:create|replace|alter|current)\s+user\b`)
)

// suspicious is true of all that the patterns match. It spares the values of a bulk load their cost.
func suspicious(text string) bool {
	return containsAny(text, "passw", "pwd", "credential", "secret", "seeduri", "://", "user", "authorization", "key")
}

// SecretKey reports whether the key of a map, or the name of a setting, suggests a secret.
func SecretKey(key string) bool {
	return suspicious(key) && secretWord.MatchString(key) ||
		containsAny(key, "authorization", "token", "cookie", "headers", "assertion") && secretKey.MatchString(key)
}

// firstSign returns how much of a text precedes any secret, or -1 if there is no sign of one.
func firstSign(text string) int {
	end := -1
	if !suspicious(text) {
		return end
	}
	for _, re := range []*regexp.Regexp{secretWord, userCommand} {
		if at := re.FindStringIndex(text); at != nil && (end < 0 || at[1] < end) {
			end = at[1]
		}
	}
	if at := secretURL.FindStringIndex(text); at != nil && (end < 0 || at[0] < end) {
		end = at[0]
	}
	return end
}

// Statement returns a statement as others may see it. One that may hold a secret loses its literals and comments, and
// its parameters must not be shown at all.
func Statement(text string, params *graph.Map) (shown string, secret bool) {
	end := firstSign(text)
	switch {
	case end >= 0:
	case passesSecret(text, params) || carriesStatement(params):
		end = len(text)
	default:
		return URLs(text), false
	}
	for _, version := range []int{5, 25} {
		if _, err := parser.Parse(text, parser.Config{Version: version}); err == nil {
			return strings.ReplaceAll(parser.Masked(text), "?", quotedMask), true
		}
	}
	// With a syntax error, such as a missing quote, any token may be the password.
	if quote := strings.IndexAny(text[:end], `'"`); quote >= 0 {
		end = quote
	}
	return URLs(strings.TrimSpace(text[:end])) + " " + quotedMask, true
}

// Map returns a copy of m without the values whose key or content suggests a secret, at any depth.
func Map(m *graph.Map) *graph.Map {
	if m == nil {
		return nil
	}
	out := graph.NewMap(m.Len())
	for i := range m.Len() {
		if key, v := m.At(i); SecretKey(key) {
			out.Put(key, graph.String(mask))
		} else {
			out.Put(key, value(v))
		}
	}
	return out
}

func value(v graph.Value) graph.Value {
	switch v.Kind() {
	case graph.KindString:
		if firstSign(v.AsString()) >= 0 || passesSecret(v.AsString(), nil) {
			return graph.String(mask)
		}
		return graph.String(URLs(v.AsString()))
	case graph.KindMap:
		return graph.MapOf(Map(v.AsMap()))
	case graph.KindList:
		out := make([]graph.Value, len(v.AsList()))
		for i, x := range v.AsList() {
			out[i] = value(x)
		}
		return graph.List(out)
	}
	return v
}
