package fulltext

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"
)

// Hit is an entity that a query found.
type Hit struct {
	ID    uint64
	Score float32
}

// Options narrow a search.
type Options struct {
	Analyzer *Analyzer // for the words of the query; nil means the index's own
	Skip     int
	Limit    int // < 0: all
}

// Search gives the entities that match a query, the best first; of equal ones
// the one with the smaller id.
func (x *Index) Search(text string, o Options) ([]Hit, error) {
	q, err := Parse(text)
	if err != nil {
		return nil, err
	}
	s := searcher{x: x, analyzer: x.analyzer}
	if o.Analyzer != nil {
		s.analyzer = o.Analyzer
	}
	found, err := s.solve(q, 1)
	if err != nil {
		return nil, err
	}
	hits := make([]Hit, len(found))
	for i, m := range found {
		hits[i] = Hit{m.id, float32(m.score)}
	}
	slices.SortStableFunc(hits, func(a, b Hit) int {
		switch {
		case a.Score > b.Score:
			return -1
		case a.Score < b.Score:
			return 1
		}
		return 0
	})
	hits = hits[min(len(hits), o.Skip):]
	if o.Limit >= 0 {
		hits = hits[:min(len(hits), o.Limit)]
	}
	return hits, nil
}

// match is an entity with its score so far. Lists of them ascend by id.
type match struct {
	id    uint64
	score float64
}

type searcher struct {
	x        *Index
	analyzer *Analyzer
}

// fields gives the numbers of the fields a clause is about.
func (s *searcher) fields(name string) []int {
	var out []int
	for i, f := range s.x.fields {
		if name == "" || name == f {
			out = append(out, i)
		}
	}
	return out
}

// anyField adds up what solve finds in each of the fields.
func (s *searcher) anyField(name string, solve func(field int) []match) []match {
	var out []match
	for _, f := range s.fields(name) {
		out = union(out, solve(f))
	}
	return rounding(out)
}

func (s *searcher) solve(q query, boost float32) ([]match, error) {
	switch q := q.(type) {
	case boosted:
		return s.solve(q.query, boost*q.boost)
	case boolean:
		return s.boolean(q, boost)
	case everything:
		var out []match
		c := s.x.docs.Seek("")
		for c.Next() {
			if s.x.visible == nil || s.x.shows(c.Uint64(0), c.Value()) {
				out = append(out, match{c.Uint64(0), float64(boost)})
			}
		}
		return out, nil
	case terms:
		return s.anyField(q.field, func(f int) []match { return s.words(f, q.text, boost) }), nil
	case analyzed:
		return s.anyField(q.field, func(f int) []match { return s.term(f, q.term, boost, s.x.docsWith(f, q.term)) }), nil
	case phrase:
		return s.anyField(q.field, func(f int) []match { return s.phrase(f, s.analyzer.Terms(q.text), q.slop, boost) }), nil
	case fuzzy:
		return s.anyField(q.field, func(f int) []match { return s.fuzzy(f, q, boost) }), nil
	case wildcard:
		return s.byPattern(q.field, wildcardPattern(q.pattern, s.analyzer.normal), boost)
	case regex:
		pattern, err := goPattern(s.analyzer.normal(q.pattern))
		if err != nil {
			return nil, err
		}
		return s.byPattern(q.field, pattern, boost)
	case between:
		low, high := s.analyzer.normal(q.low), s.analyzer.normal(q.high)
		return s.anyField(q.field, func(f int) []match {
			from := low
			if q.lowOpen {
				from = ""
			}
			return s.constant(f, from, boost, func(term string) (fits, more bool) {
				if !q.highOpen && (term > high || !q.highIncl && term == high) {
					return false, false
				}
				return q.lowOpen || q.lowIncl || term != low, true
			})
		}), nil
	}
	return nil, nil
}

// words finds the entities with any term of a text.
func (s *searcher) words(field int, text string, boost float32) (out []match) {
	pieces := []string{text}
	if s.analyzer.thaiPairs {
		pieces = strings.Fields(text)
	}
	for _, piece := range pieces {
		terms := s.analyzer.Terms(piece)
		// Without a dictionary, Thai that occurs as it is written counts as a word, and any other as a sentence.
		if s.analyzer.thaiPairs && thaiLetters(piece) != nil {
			if found := s.phrase(field, terms, 0, boost); len(found) > 0 {
				out = union(out, found)
				continue
			}
		}
		for _, t := range terms {
			out = union(out, s.term(field, t.Text, boost, s.x.docsWith(field, t.Text)))
		}
	}
	return out
}

// void reports whether a query has no terms, being all stop words or punctuation. It then counts as not written.
func (s *searcher) void(q query) bool {
	switch q := q.(type) {
	case boosted:
		return s.void(q.query)
	case boolean:
		return !slices.ContainsFunc(q.clauses, func(c clause) bool { return !s.void(c.query) })
	case terms:
		return len(s.analyzer.Terms(q.text)) == 0
	case phrase:
		return len(s.analyzer.Terms(q.text)) == 0
	}
	return false
}

// resolve leaves out void clauses, and makes those on both sides of AND required.
func (s *searcher) resolve(q boolean) (out []clause) {
	for _, c := range q.clauses {
		if n := len(out) - 1; c.and && n >= 0 && out[n].occur == should {
			if t, ok := out[n].query.(terms); ok && t.several { // only its last term stands beside AND
				words := s.analyzer.Terms(t.text)
				out = out[:n]
				for _, w := range words {
					out = append(out, clause{query: analyzed{t.field, w.Text}})
				}
			}
			out[len(out)-1].occur = must
		}
		if c.and && c.occur == should {
			c.occur = must
		}
		if !s.void(c.query) {
			out = append(out, c)
		}
	}
	return out
}

// analyzed is a query for one term.
type analyzed struct{ field, term string }

func (s *searcher) boolean(q boolean, boost float32) ([]match, error) {
	var required, optional, excluded []match
	musts := 0
	for _, c := range s.resolve(q) {
		found, err := s.solve(c.query, boost)
		if err != nil {
			return nil, err
		}
		switch c.occur {
		case must:
			if musts++; musts == 1 {
				required = found
			} else {
				required = intersect(required, found)
			}
		case mustNot:
			excluded = union(excluded, found)
		default:
			optional = union(optional, found)
		}
	}
	out := optional
	if musts > 0 {
		out = addTo(required, optional)
	}
	if len(excluded) > 0 {
		out = without(out, excluded)
	}
	return rounding(out), nil
}

// term scores the entities with a term in a field, of which there are docs.
func (s *searcher) term(field int, term string, boost float32, docs int64) []match {
	if docs == 0 {
		return nil
	}
	sc := s.x.scorer(field, boost, idf(docs, s.x.stats[field].docs))
	var out []match
	s.x.eachPosting(field, term, func(id uint64, p posting) {
		out = append(out, match{id, float64(sc.score(float32(p.frequency()), p.length()))})
	})
	return out
}

func (s *searcher) phrase(field int, words []Term, slop int, boost float32) []match {
	switch len(words) {
	case 0:
		return nil
	case 1:
		n := s.x.docsWith(field, words[0].Text)
		return s.term(field, words[0].Text, boost, n)
	}
	var sum float32
	positions := make([]map[uint64]posting, len(words))
	for i, w := range words {
		n := s.x.docsWith(field, w.Text)
		if n == 0 {
			return nil
		}
		sum += idf(n, s.x.stats[field].docs)
		positions[i] = make(map[uint64]posting, n)
		s.x.eachPosting(field, w.Text, func(id uint64, at posting) {
			if i == 0 || positions[i-1][id] != "" {
				positions[i][id] = at
			}
		})
	}
	sc := s.x.scorer(field, boost, sum)
	var out []match
	lists := make([][]int64, len(words))
	for id := range positions[len(words)-1] {
		for i, w := range words {
			lists[i] = lists[i][:0]
			for at := range positions[i][id].positions {
				lists[i] = append(lists[i], int64(at)-int64(w.Position))
			}
		}
		if freq := phraseFrequency(words, lists, int64(slop)); freq > 0 {
			out = append(out, match{id, float64(sc.score(freq, positions[0][id].length()))})
		}
	}
	slices.SortFunc(out, func(a, b match) int { return compareIDs(a.id, b.id) })
	return out
}

const fuzzyTermsMax = 50 // best terms a fuzzy word stands for

// fuzzy finds words within some edits; the nearer, the more they count.
func (s *searcher) fuzzy(field int, q fuzzy, boost float32) []match {
	word := []rune(s.analyzer.normal(q.text))
	edits := int(min(q.edits, 2))
	if q.edits < 1 && q.edits > 0 {
		edits = int((1 - q.edits) * float64(utf8.RuneCountInString(q.text)))
	}
	edits = min(edits, 2)
	type near struct {
		term  string
		boost float32
		docs  int64
	}
	var found []near
	s.x.eachTerm(field, "", func(term string, n int64) bool {
		other := []rune(term)
		d := editDistance(word, other, edits)
		if d > edits {
			return true
		}
		if s.x.visible != nil {
			if n = s.x.visibleWith(field, term); n == 0 {
				return true
			}
		}
		closeness := float32(1)
		if d > 0 {
			closeness = 1 - float32(d)/float32(min(len(word), len(other)))
		}
		found = append(found, near{term, closeness, n})
		return true
	})
	slices.SortStableFunc(found, func(a, b near) int {
		switch {
		case a.boost > b.boost:
			return -1
		case a.boost < b.boost:
			return 1
		}
		return 0
	})
	found = found[:min(len(found), fuzzyTermsMax)]
	var out []match
	for _, n := range found { // a word no longer than its edits is found, but adds nothing to the score
		out = union(out, s.term(field, n.term, boost*max(0, n.boost), n.docs))
	}
	return out
}

// editDistance counts the insertions, deletions, replacements and swaps of
// neighbours between two words; more than limit is as good as limit+1.
func editDistance(a, b []rune, limit int) int {
	if max(len(a), len(b))-min(len(a), len(b)) > limit {
		return limit + 1
	}
	before, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		best := i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			row[j] = min(last[j]+1, row[j-1]+1, last[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
			best = min(best, row[j])
		}
		if best > limit {
			return limit + 1
		}
		before, last, row = last, row, before
	}
	return last[len(b)]
}

// constant gives the entities with a term that fits, all with the same score.
func (s *searcher) constant(field int, from string, boost float32, fits func(term string) (fits, more bool)) []match {
	ids := map[uint64]struct{}{}
	s.x.eachTerm(field, from, func(term string, _ int64) bool {
		ok, more := fits(term)
		if ok {
			s.x.eachPosting(field, term, func(id uint64, _ posting) { ids[id] = struct{}{} })
		}
		return more
	})
	out := make([]match, 0, len(ids))
	for id := range ids {
		out = append(out, match{id, float64(boost)})
	}
	slices.SortFunc(out, func(a, b match) int { return compareIDs(a.id, b.id) })
	return out
}

func (s *searcher) byPattern(name, pattern string, boost float32) ([]match, error) {
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil, &SyntaxError{Found: " <REGEXPTERM> \"" + pattern + "\""}
	}
	re, err := regexp.Compile(pattern)
	if err != nil {
		return nil, &SyntaxError{Found: " <REGEXPTERM> \"" + pattern + "\""}
	}
	prefix := literalPrefix(parsed.Simplify())
	return s.anyField(name, func(f int) []match {
		return s.constant(f, prefix, boost, func(term string) (fits, more bool) {
			return re.MatchString(term), strings.HasPrefix(term, prefix)
		})
	}), nil
}

// literalPrefix gives what any match of ^(…)$ begins with.
func literalPrefix(re *syntax.Regexp) string {
	if re.Op != syntax.OpConcat || len(re.Sub) < 2 || re.Sub[0].Op != syntax.OpBeginText {
		return ""
	}
	for _, sub := range re.Sub[1:] {
		for sub.Op == syntax.OpCapture || sub.Op == syntax.OpConcat {
			sub = sub.Sub[0]
		}
		if sub.Op == syntax.OpLiteral && sub.Flags&syntax.FoldCase == 0 {
			return string(sub.Rune)
		}
		return ""
	}
	return ""
}
