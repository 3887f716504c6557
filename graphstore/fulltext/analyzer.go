package fulltext

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/blevesearch/bleve/v2/registry"
)

// DefaultAnalyzer is the analyzer of an index that names none.
const DefaultAnalyzer = "standard-no-stop-words"

// Analyzer turns text into terms. It is safe for concurrent use.
type Analyzer struct {
	Name        string
	Description string
	Stopwords   []string
	tokenizer   tokenizer
	filters     []filter
	normalizers []func(string) string
	thaiPairs   bool // a Thai word becomes several terms
}

// Term is one term of a text. Positions count from 1; terms left out leave gaps.
type Term struct {
	Text     string
	Position uint32
}

// Terms gives the terms of text in order.
func (a *Analyzer) Terms(text string) []Term {
	tokens := numbered(a.tokenizer(text))
	for _, f := range a.filters {
		tokens = f(tokens)
	}
	out := make([]Term, len(tokens))
	for i, t := range tokens {
		out[i] = Term{t.text, t.position}
	}
	return out
}

// normal makes of a wildcard or a bound what Terms makes of single characters.
func (a *Analyzer) normal(s string) string {
	for _, change := range a.normalizers {
		s = change(s)
	}
	return s
}

var analyzers = sync.OnceValues(func() (map[string]*Analyzer, error) {
	out := map[string]*Analyzer{}
	for _, r := range recipes {
		a, err := r.build(registry.NewCache())
		if err != nil {
			return nil, fmt.Errorf("make analyzer %s: %w", r.name, err)
		}
		out[r.name] = a
	}
	return out, nil
})

func (r recipe) build(cache *registry.Cache) (*Analyzer, error) {
	a := &Analyzer{Name: r.name, Description: r.description, tokenizer: r.tokenizer}
	for step := range strings.FieldsSeq(r.steps) {
		name, normalizes := strings.CutPrefix(step, "+")
		change := wordFilters[name]
		switch {
		case change != nil:
		case splitters[name] != nil:
			a.filters, a.thaiPairs = append(a.filters, bigrams(splitters[name])), name == "pairs_th"
			continue
		case stopLists[name] != "":
			a.Stopwords = strings.Fields(stopLists[name])
			change = dropping(a.Stopwords)
		case strings.HasPrefix(name, "stop_"):
			words, err := cache.TokenMapNamed(name)
			if err != nil {
				return nil, err
			}
			for word := range strings.FieldsSeq(notStops[name]) {
				delete(words, word)
			}
			a.Stopwords = slices.Sorted(maps.Keys(words))
			change = dropping(a.Stopwords)
		default:
			f, err := cache.TokenFilterNamed(name)
			if err != nil {
				return nil, err
			}
			change = wordwise(f)
		}
		if a.filters = append(a.filters, mapping(change)); normalizes {
			a.normalizers = append(a.normalizers, change)
		}
	}
	return a, nil
}

// AnalyzerNamed finds an analyzer.
func AnalyzerNamed(name string) (*Analyzer, bool) {
	all, err := analyzers()
	if err != nil {
		return nil, false
	}
	a, ok := all[name]
	return a, ok
}

// Analyzers lists the analyzers by name.
func Analyzers() ([]*Analyzer, error) {
	all, err := analyzers()
	if err != nil {
		return nil, err
	}
	var out []*Analyzer
	for _, a := range all {
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b *Analyzer) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}
