package fulltext

import (
	"regexp"
	"strings"
	"sync"

	"golang.org/x/net/publicsuffix"
)

// webAddress finds what may be an e-mail address, a URL or a host name with a path. Its groups are the domain of the
// first and the host of the last.
var webAddress = sync.OnceValue(func() *regexp.Regexp {
	const (
		label  = `[A-Za-z0-9](?:[-A-Za-z0-9]*[A-Za-z0-9])?`
		domain = label + `(?:\.` + label + `)+`
		atom   = "[-A-Za-z0-9!#$%&'*+/=?^_`{|}~]+"
		piece  = `(?:[-A-Za-z0-9._~!$&'()*+,;=:@/]|%[0-9A-Fa-f]{2})*`
		rest   = `(?::[0-9]{1,5})?(?:/` + piece + `)?(?:\?(?:` + piece + `\??)*)?(?:#(?:` + piece + `\??)*)?`
		host   = `(?:[-A-Za-z0-9._~!$&'()*+,;=:%]*@)?` + label + `(?:\.` + label + `)*`
		file   = `(?:[:/][-A-Za-z0-9._~?:@&=/%]*)?`
	)
	re := regexp.MustCompile(atom + `(?:\.` + atom + `)*@(` + domain + `)|(?i:https?)://` + host + rest +
		`|(?i:ftp://` + host + `|file://)` + file + `|(` + domain + `)` + rest)
	re.Longest()
	return re
})

// webWords is standardWords, except that URLs and e-mail addresses are single tokens.
func webWords(text string) (out []token) {
	at := 0
	for _, m := range webAddress().FindAllStringSubmatchIndex(text, -1) {
		if from, to := max(m[2], m[4]), max(m[3], m[5]); from >= 0 && !knownDomain(text[from:to]) {
			continue
		}
		// An address neither begins inside a word nor replaces a longer one, such as example.comé.
		before, first := standardWords(text[at:m[1]]), standardWords(text[m[0]:min(len(text), m[1]+8)])
		inside := len(first) > 0 && first[0].start == 0 && first[0].end > m[1]-m[0]
		for _, t := range before {
			inside = inside || at+t.start < m[0] && at+t.end > m[0]
		}
		if inside {
			out, at = appendWords(out, text, at, wordStart(before, at, m[0])), wordStart(before, at, m[0])
			continue
		}
		out, at = appendToken(appendWords(out, text, at, m[0]), text, m[0], m[1]), m[1]
	}
	return appendWords(out, text, at, len(text))
}

// wordStart returns where the last of the tokens begins that does so by limit. Their bytes count from base.
func wordStart(tokens []token, base, limit int) int {
	start := base
	for _, t := range tokens {
		if base+t.start <= limit {
			start = base + t.start
		}
	}
	return start
}

func knownDomain(name string) bool {
	_, known := publicsuffix.PublicSuffix("x" + strings.ToLower(name[strings.LastIndexByte(name, '.'):]))
	return known
}
