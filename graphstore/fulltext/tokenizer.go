package fulltext

import (
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clipperhouse/uax29/v2/words"
)

// A token is a piece of text on its way to becoming a Term. start and end are its bytes in the text.
type token struct {
	text       string
	start, end int
	position   uint32
}

// A tokenizer cuts text into tokens, and leaves their positions to its caller.
type tokenizer func(text string) []token

// tokenMax is the most characters of a token. Longer words are cut into several.
const tokenMax = 255

func appendToken(out []token, text string, start, end int) []token {
	for end-start > tokenMax {
		cut := start
		for n := 0; n < tokenMax && cut < end; n++ {
			_, size := utf8.DecodeRuneInString(text[cut:end])
			cut += size
		}
		if cut == end {
			break
		}
		out, start = append(out, token{text: text[start:cut], start: start, end: cut}), cut
	}
	return append(out, token{text: text[start:end], start: start, end: end})
}

func wholeText(text string) []token { return []token{{text: text, end: len(text)}} }

// runsOf makes tokens of the longest runs of characters that belong.
func runsOf(belongs func(rune) bool) tokenizer {
	return func(text string) (out []token) {
		start := -1
		for i, r := range text {
			if in := belongs(r); in && start < 0 {
				start = i
			} else if !in && start >= 0 {
				out, start = appendToken(out, text, start, i), -1
			}
		}
		if start >= 0 {
			out = appendToken(out, text, start, len(text))
		}
		return out
	}
}

// javaSpace is Java's idea of white space: without the non-breaking spaces, and with the ASCII separators.
func javaSpace(r rune) bool {
	return r >= 0x1c && r <= 0x1f || unicode.IsSpace(r) && r != 0x85 && r != 0xa0 && r != 0x2007 && r != 0x202f
}

// standardWords cuts at the word boundaries of Unicode (UAX #29) and keeps words, numbers, ideographs and emoji. A run
// in a script that is written without spaces, where Unicode sees a boundary after every letter, is one token.
func standardWords(text string) []token { return appendWords(nil, text, 0, len(text)) }

func appendWords(out []token, text string, from, to int) []token {
	run := -1 // where a run of such a script began
	for segments := words.FromString(text[from:to]); segments.Next(); {
		segment, start := segments.Value(), from+segments.Start()
		first, _ := utf8.DecodeRuneInString(segment)
		if unspaced(first) {
			if run < 0 {
				run = start
			}
			continue
		}
		if run >= 0 {
			out, run = appendToken(out, text, run, start), -1
		}
		if isWord(segment) {
			out = appendToken(out, text, start, start+len(segment))
		} else if at := strings.IndexFunc(segment, unspaced); at >= 0 { // a vowel sign without its consonant
			run = start + at
		}
	}
	if run >= 0 {
		out = appendToken(out, text, run, to)
	}
	return out
}

var unspacedScripts = []*unicode.RangeTable{
	unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tai_Le, unicode.New_Tai_Lue, unicode.Tai_Tham,
	unicode.Tai_Viet,
}

func unspaced(r rune) bool {
	return r >= 0xe00 && unicode.In(r, unspacedScripts...) && (unicode.IsLetter(r) || unicode.IsMark(r))
}

func isWord(segment string) bool {
	for i, r := range segment {
		switch {
		case r < utf8.RuneSelf:
			if r|0x20 >= 'a' && r|0x20 <= 'z' || r >= '0' && r <= '9' {
				return true
			}
		case r == 0xff9e || r == 0xff9f: // letters that only extend the one before
		case unicode.In(r, unicode.L, unicode.Nd, unicode.Nl, unicode.Han, unicode.Katakana), enclosedLetters.has(r):
			return true
		case i == 0 && pictographs.has(r), r == keycap && i > 0 && (segment[0] == '#' || segment[0] == '*'):
			return true
		case i > 0 && unicode.Is(unicode.Regional_Indicator, r): // two make a flag
			return true
		}
	}
	return false
}

const keycap = 0x20e3

// ranges are the first and last characters of ascending ranges.
type ranges [][2]rune

func (rs ranges) has(r rune) bool {
	i := sort.Search(len(rs), func(i int) bool { return rs[i][1] >= r })
	return i < len(rs) && rs[i][0] <= r
}

var enclosedLetters = ranges{{0x24b6, 0x24e9}, {0x1f130, 0x1f149}, {0x1f150, 0x1f169}, {0x1f170, 0x1f189}}

// pictographs have the Unicode property Extended_Pictographic, which package unicode lacks.
var pictographs = ranges{
	{0xa9, 0xa9}, {0xae, 0xae}, {0x203c, 0x203c}, {0x2049, 0x2049}, {0x2122, 0x2122}, {0x2139, 0x2139},
	{0x2194, 0x2199}, {0x21a9, 0x21aa}, {0x231a, 0x231b}, {0x2328, 0x2328}, {0x2388, 0x2388}, {0x23cf, 0x23cf},
	{0x23e9, 0x23f3}, {0x23f8, 0x23fa}, {0x25aa, 0x25ab}, {0x25b6, 0x25b6}, {0x25c0, 0x25c0}, {0x25fb, 0x25fe},
	{0x2600, 0x2605}, {0x2607, 0x2612}, {0x2614, 0x2685}, {0x2690, 0x2705}, {0x2708, 0x2712}, {0x2714, 0x2714},
	{0x2716, 0x2716}, {0x271d, 0x271d}, {0x2721, 0x2721}, {0x2728, 0x2728}, {0x2733, 0x2734}, {0x2744, 0x2744},
	{0x2747, 0x2747}, {0x274c, 0x274c}, {0x274e, 0x274e}, {0x2753, 0x2755}, {0x2757, 0x2757}, {0x2763, 0x2767},
	{0x2795, 0x2797}, {0x27a1, 0x27a1}, {0x27b0, 0x27b0}, {0x27bf, 0x27bf}, {0x2934, 0x2935}, {0x2b05, 0x2b07},
	{0x2b1b, 0x2b1c}, {0x2b50, 0x2b50}, {0x2b55, 0x2b55}, {0x3030, 0x3030}, {0x303d, 0x303d}, {0x3297, 0x3297},
	{0x3299, 0x3299}, {0x1f000, 0x1f0ff}, {0x1f10d, 0x1f10f}, {0x1f12f, 0x1f12f}, {0x1f16c, 0x1f16f},
	{0x1f18e, 0x1f18e}, {0x1f191, 0x1f19a}, {0x1f1ad, 0x1f1e5}, {0x1f201, 0x1f20f}, {0x1f21a, 0x1f21a},
	{0x1f22f, 0x1f22f}, {0x1f232, 0x1f23a}, {0x1f23c, 0x1f23f}, {0x1f249, 0x1f53d}, {0x1f546, 0x1f64f},
	{0x1f680, 0x1f6ff}, {0x1f774, 0x1f77f}, {0x1f7d5, 0x1f7ff}, {0x1f90c, 0x1f93a}, {0x1f93c, 0x1f945},
	{0x1f947, 0x1faff},
}
