package fulltext

import (
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// classicJoiners may stand inside a token of the classic analyzer.
const classicJoiners = "'.&@_-/,"

// classicShapes matches the longest token at the start of a text in which `a` stands for any letter, `0` for a digit,
// and `t` for a Thai sign that is neither.
var classicShapes = sync.OnceValue(func() *regexp.Regexp {
	const word, number, join = `[a0t]+`, `[a0]*0[a0]*`, `[-_/.,]`
	re := regexp.MustCompile(`^(?:` + strings.Join([]string{
		word + `(?:\.` + word + `)*`,   // also a host name
		word + `\.(?:` + word + `\.)+`, // an acronym, or a host name that ends a sentence
		`a+(?:'a+)+`, `a+[&@]a+`,       // O'Reilly, AT&T
		word + `(?:[-._]` + word + `)*@` + word + `(?:[-.]` + word + `)+`,
		// A product number: every other part has a digit.
		word + join + number + `(?:` + join + word + join + number + `)*(?:` + join + word + `)?`,
		number + join + word + `(?:` + join + number + join + word + `)*(?:` + join + number + `)?`,
	}, "|") + `)`)
	re.Longest()
	return re
})

var classicIdeographs = ranges{
	{0x3040, 0x312f}, {0x31f0, 0x31ff}, {0x3300, 0x337f}, {0x3400, 0x4dbf}, {0x4e00, 0x9fff}, {0xf900, 0xfaff},
	{0xff65, 0xff9f},
}

// classicShape gives what classicShapes has for a character; 0 if it ends a token.
func classicShape(r rune) byte {
	switch {
	case r > 0xffff, r >= 0x3040 && classicIdeographs.has(r):
	case unicode.IsLetter(r):
		return 'a'
	case unicode.IsDigit(r):
		return '0'
	case r >= 0xe00 && r <= 0xe59:
		return 't'
	case strings.ContainsRune(classicJoiners, r):
		return byte(r)
	}
	return 0
}

// classicWords keeps acronyms, host names, addresses and product numbers together, and drops the dots of acronyms and
// a final 's.
func classicWords(text string) (out []token) {
	var shape []byte
	var ends []int
	for start := 0; start < len(text); {
		r, size := utf8.DecodeRuneInString(text[start:])
		if classicShape(r) == 0 || strings.ContainsRune(classicJoiners, r) {
			if classicIdeographs.has(r) {
				out = appendToken(out, text, start, start+size)
			}
			start += size
			continue
		}
		shape, ends = shape[:0], ends[:0]
		for i, r := range text[start:] {
			if classicShape(r) == 0 || len(shape) == tokenMax {
				break
			}
			shape, ends = append(shape, classicShape(r)), append(ends, start+i+utf8.RuneLen(r))
		}
		found := string(shape)
		if strings.ContainsAny(found, classicJoiners) {
			found = classicShapes().FindString(found)
		}
		t := token{start: start, end: ends[len(found)-1]}
		switch t.text = text[t.start:t.end]; {
		case strings.ReplaceAll(found, "a.", "") == "":
			t.text = strings.ReplaceAll(t.text, ".", "")
		case strings.HasSuffix(found, "."):
			t.text = t.text[:len(t.text)-1]
		case strings.HasSuffix(t.text, "'s"), strings.HasSuffix(t.text, "'S"):
			t.text = t.text[:len(t.text)-2]
		}
		out, start = append(out, t), t.end
	}
	return out
}
