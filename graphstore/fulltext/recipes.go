package fulltext

import (
	"strings"
	"unicode"

	// These register their filters and stop words by name.
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ar"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/bg"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ca"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/cjk"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ckb"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/cs"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/da"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/de"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/el"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/en"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/es"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/eu"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/fa"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/fi"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/fr"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ga"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/gl"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/hi"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/hu"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/hy"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/id"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/in"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/it"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/nl"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/no"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/pt"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ro"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/ru"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/sv"
	_ "github.com/blevesearch/bleve/v2/analysis/lang/tr"
	_ "github.com/blevesearch/bleve/v2/analysis/token/porter"
)

// recipe says what an analyzer is made of. The terms that it produces are stored: after a change, raise the version of
// the store's pages.
type recipe struct {
	name, description string
	tokenizer         tokenizer
	// steps are names of wordFilters, stopLists, splitters or bleve's filters. Those marked + also apply to wildcards,
	// fuzzy terms and bounds.
	steps string
}

const englishWords = "a an and are as at be but by for if in into is it no not of on or such that the their then there " +
	"these they this to was will with"

var stopLists = map[string]string{
	"stop_english": englishWords,
	"stop_cjk":     strings.Replace(englishWords, " an ", " ", 1) + " s t www",
}

// notStops are in bleve's lists, but are also ordinary words.
var notStops = map[string]string{"stop_fr": "as aura auras avions est fût sommes son été étés"}

var splitters = map[string]func(string) []string{"pairs_cjk": cjkCharacters, "pairs_th": thaiLetters}

func language(name, title, steps string) recipe {
	description := title + " analyzer without stemming."
	switch {
	case strings.Contains(steps, "stemmer"):
		description = title + " analyzer with stemming and stop word filtering."
	case strings.Contains(steps, "stop_"):
		description = title + " analyzer with stop word filtering."
	}
	return recipe{name, description, standardWords, steps}
}

func persianWords(text string) []token { return standardWords(strings.ReplaceAll(text, "\u200c", " ")) }

const webText = "Tokenizes into sequences of alpha-numeric, numeric, URL, email, southeast asian terms, and into " +
	"terms of individual ideographic and hiragana characters. English stop words are filtered out."

var recipes = []recipe{
	language("arabic", "Arabic", "+lower +digits stop_ar +normalize_ar stemmer_ar"),
	language("armenian", "Armenian", "+lower stop_hy"),
	language("basque", "Basque", "+lower stop_eu"),
	language("brazilian", "Brazilian Portuguese", "+lower stop_pt stemmer_pt_light"),
	language("bulgarian", "Bulgarian", "+lower stop_bg"),
	language("catalan", "Catalan", "+lower +elision_ca stop_ca"),
	language("czech", "Czech", "+lower stop_cs"),
	language("danish", "Danish", "+lower stop_da stemmer_da_snowball"),
	language("dutch", "Dutch", "+lower stop_nl stemmer_nl"),
	language("english", "English", "possessive_en +lower stop_english stemmer_porter"),
	language("finnish", "Finnish", "+lower stop_fi stemmer_fi_snowball"),
	language("french", "French", "+lower +elision_fr stop_fr stemmer_fr_light"),
	language("galician", "Galician", "+lower stop_gl"),
	language("german", "German", "+lower stop_de +normalize_de stemmer_de_light"),
	language("greek", "Greek", "+lower_el stop_el"),
	language("hindi", "Hindi", "+lower +digits +normalize_in +normalize_hi stop_hi stemmer_hi"),
	language("hungarian", "Hungarian", "+lower stop_hu stemmer_hu_snowball"),
	language("indonesian", "Indonesian", "+lower stop_id"),
	language("irish", "Irish", "prefixes_ga +lower_ga +elision_ga stop_ga stemmer_ga"),
	language("italian", "Italian", "+lower +elision_it stop_it stemmer_it_light"),
	language("latvian", "Latvian", "+lower"),
	language("lithuanian", "Lithuanian", "+lower"),
	language("norwegian", "Norwegian", "+lower stop_no stemmer_no_snowball"),
	language("portuguese", "Portuguese", "+lower stop_pt stemmer_pt_light"),
	language("romanian", "Romanian", "+lower stop_ro stemmer_ro_snowball"),
	language("russian", "Russian", "+lower stop_ru yo_ru stemmer_ru_snowball"),
	language("sorani", "Sorani Kurdish", "+normalize_ckb +lower +digits stop_ckb stemmer_ckb"),
	language("spanish", "Spanish", "+lower stop_es stemmer_es"),
	language("swedish", "Swedish", "+lower stop_sv stemmer_sv_snowball"),
	language("turkish", "Turkish", "apostrophe +lower_tr stop_tr stemmer_tr_snowball"),
	{"email", webText, webWords, "+lower stop_english"},
	{"url", webText, webWords, "+lower stop_english"},
	{"url_or_email", webText, webWords, "+lower stop_english"},
	{
		name: "cjk", tokenizer: standardWords, steps: "+cjk_width +lower pairs_cjk stop_cjk",
		description: "CJK - Chinese/Japanese/Korean - analyzer. Terms are normalised and case-folded. Produces bi-grams.",
	},
	{
		name: "classic", tokenizer: classicWords, steps: "+lower stop_english",
		description: "Classic Lucene analyzer. Similar to 'standard', but with worse unicode support.",
	},
	{
		name: "keyword", tokenizer: wholeText, steps: "",
		description: "Keyword analyzer \"tokenizes\" the text as a single term. Useful for zip-codes, ids, etc. Situations" +
			" where complete and exact matches are desired.",
	},
	{
		name: "persian", tokenizer: persianWords, steps: "+lower +digits +normalize_ar +normalize_fa stop_fa",
		description: "Persian analyzer. Persian-specific variants, such as the farsi 'yeh' and 'keheh', are standardized. " +
			"Simple stemming is accomplished via stop words.",
	},
	{
		name: "simple", tokenizer: runsOf(unicode.IsLetter), steps: "+lower",
		description: "A simple analyzer that tokenizes at non-letter boundaries. No stemming or filtering. Works okay for " +
			"most European languages, but is terrible for languages where words are not separated by spaces, such" +
			" as many Asian languages.",
	},
	{
		name: "standard", tokenizer: standardWords, steps: "+lower stop_english",
		description: "The standard analyzer. Tokenizes on non-letter and filters out English stop words and punctuation. " +
			"Does no stemming, but takes care to keep likely product names, URLs and email addresses as single " +
			"terms.",
	},
	{
		name: "standard-folding", tokenizer: standardWords, steps: "+lower +fold stop_english",
		description: "Analyzer that uses ASCIIFoldingFilter to remove accents (diacritics). Otherwise behaves as standard " +
			"english analyzer. Note! This Analyser may have unexpected behaviour, such as tokenizing, for all non" +
			" ASCII numbers and symbols.",
	},
	{
		name: DefaultAnalyzer, tokenizer: standardWords, steps: "+lower",
		description: "The default analyzer. Similar to the 'standard' analyzer, but filters no stop words. Tokenizes on " +
			"non-letter boundaries filters out punctuation. Does no stemming, but takes care to keep likely " +
			"product names, URLs and email addresses as single terms.",
	},
	{
		name: "stop", tokenizer: runsOf(unicode.IsLetter), steps: "+lower stop_english",
		description: "Stop analyzer tokenizes at non-letter characters, and filters out English stop words. This differs " +
			"from the 'classic' and 'standard' analyzers in that it makes no effort to recognize special terms, " +
			"like likely product names, URLs or email addresses.",
	},
	{
		name: "thai", tokenizer: standardWords, steps: "+lower +digits pairs_th",
		description: "Thai analyzer. Finds words inside text without spaces, by pairs of letters.",
	},
	{
		name: "unicode_whitespace", tokenizer: runsOf(func(r rune) bool { return !unicode.IsSpace(r) }), steps: "",
		description: "Breaks text into terms by characters that have the unicode WHITESPACE property.",
	},
	{
		name: "whitespace", tokenizer: runsOf(func(r rune) bool { return !javaSpace(r) }), steps: "",
		description: "Breaks text into terms by characters that are considered \"Java whitespace\".",
	},
}
