package fulltext

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/char/asciifolding"
	"github.com/blevesearch/bleve/v2/analysis/lang/es"
	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/dutch"
	"github.com/blevesearch/snowballstem/irish"
	"golang.org/x/text/unicode/norm"
)

// A filter changes or drops tokens, in place if it likes.
type filter func([]token) []token

// mapping makes a filter of a function on words. A word that becomes empty is dropped and leaves a gap.
func mapping(change func(string) string) filter {
	return func(tokens []token) []token {
		out := tokens[:0]
		for _, t := range tokens {
			if t.text = change(t.text); t.text != "" {
				out = append(out, t)
			}
		}
		return out
	}
}

// wordwise makes a function on words of one of bleve's filters.
func wordwise(f analysis.TokenFilter) func(string) string {
	return func(word string) string {
		if out := f.Filter(analysis.TokenStream{{Term: []byte(word)}}); len(out) > 0 {
			return string(out[0].Term)
		}
		return ""
	}
}

func dropping(words []string) func(string) string {
	stops := map[string]bool{}
	for _, w := range words {
		stops[w] = true
	}
	return func(word string) string {
		if stops[word] {
			return ""
		}
		return word
	}
}

// wordFilters are the steps that bleve lacks, or has in another form than Lucene.
var wordFilters = map[string]func(string) string{
	"lower": strings.ToLower,
	"lower_tr": func(s string) string {
		return strings.ToLowerSpecial(unicode.TurkishCase, strings.ReplaceAll(s, "I\u0307", "i"))
	},
	"lower_el": func(s string) string { return strings.Map(plainGreek, s) },
	"lower_ga": lowerIrish,
	"digits":   func(s string) string { return strings.Map(asciiDigit, s) },
	"fold":     func(s string) string { return string(asciifolding.New().Filter([]byte(s))) },
	"apostrophe": func(s string) string {
		if at := strings.IndexAny(s, "'’"); at >= 0 {
			return s[:at]
		}
		return s
	},
	"prefixes_ga": dropping([]string{"h", "n", "t", "H", "N", "T"}), // what is left of n-athair
	"yo_ru":       func(s string) string { return strings.ReplaceAll(s, "ё", "е") },
	"stemmer_ga":  func(s string) string { return snowball(irish.Stem, s) },
	"stemmer_nl":  func(s string) string { return cmp.Or(irregularDutch[s], snowball(dutch.Stem, s)) },
	"stemmer_es":  stemSpanish,
}

func snowball(stem func(*snowballstem.Env) bool, word string) string {
	env := snowballstem.NewEnv(word)
	stem(env)
	return env.Current()
}

// irregularDutch gives singulars the stem of their plurals.
var irregularDutch = map[string]string{"fiets": "fiets", "bromfiets": "bromfiets", "ei": "eier", "kind": "kinder"}

// stemSpanish leaves short words alone, accents included.
func stemSpanish(word string) string {
	if utf8.RuneCountInString(word) < 5 {
		return word
	}
	return wordwise(es.NewSpanishLightStemmerFilter())(wordwise(es.NewSpanishNormalizeFilter())(word))
}

// plainGreek lowers the case, takes the accents off Greek vowels, and has one sigma.
func plainGreek(r rune) rune {
	switch r = unicode.ToLower(r); {
	case r == 'ς':
		return 'σ'
	case r >= 'ΐ' && r <= 'ώ':
		r, _ = utf8.DecodeRuneInString(norm.NFD.String(string(r)))
	}
	return r
}

// lowerIrish writes the hyphen that nAthair needs in lower case.
func lowerIrish(s string) string {
	if len(s) > 1 && (s[0] == 'n' || s[0] == 't') {
		if r, _ := utf8.DecodeRuneInString(s[1:]); strings.ContainsRune("AEIOUÁÉÍÓÚ", r) {
			s = s[:1] + "-" + s[1:]
		}
	}
	return strings.ToLower(s)
}

// asciiDigit relies on Unicode keeping the digits of each script together, from zero up.
func asciiDigit(r rune) rune {
	if r < utf8.RuneSelf || !unicode.IsDigit(r) {
		return r
	}
	first := r
	for unicode.IsDigit(first - 1) {
		first--
	}
	return '0' + (r-first)%10
}

// bigrams replaces each run of adjacent tokens that split can cut into units by the overlapping pairs of these.
func bigrams(split func(word string) []string) filter {
	return func(tokens []token) (out []token) {
		var units []string
		var run token
		flush := func() {
			if len(units) == 1 {
				out = append(out, token{text: units[0], start: run.start, end: run.end})
			}
			for i := 1; i < len(units); i++ {
				out = append(out, token{text: units[i-1] + units[i], start: run.start, end: run.end})
			}
			units = units[:0]
		}
		for _, t := range tokens {
			more := split(t.text)
			if more == nil || t.start != run.end || len(units) == 0 {
				flush()
				run = t
			}
			if run.end, units = t.end, append(units, more...); more == nil {
				out = append(out, t)
			}
		}
		flush()
		return numbered(out)
	}
}

func numbered(tokens []token) []token {
	for i := range tokens {
		tokens[i].position = uint32(i + 1)
	}
	return tokens
}

// cjkCharacters splits a word that is all Chinese, Japanese or Korean.
func cjkCharacters(word string) []string {
	for _, r := range word {
		kana := r >= 0x3031 && r <= 0x3035 || r >= 0x309b && r <= 0x309c || r == 0x30a0 || r == 0x30fc
		if r == '々' || r == '〻' { // these repeat a character, and count as letters
			return nil
		}
		if !kana && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.M, unicode.Cf) {
			return nil
		}
	}
	return strings.Split(word, "")
}

// thaiLetters splits a Thai word into letters, each with its marks.
func thaiLetters(word string) (out []string) {
	if r, _ := utf8.DecodeRuneInString(word); !unicode.Is(unicode.Thai, r) {
		return nil
	}
	start := 0
	for i, r := range word {
		if i > 0 && !unicode.IsMark(r) {
			out, start = append(out, word[start:i]), i
		}
	}
	return append(out, word[start:])
}
