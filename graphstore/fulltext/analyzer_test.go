package fulltext

import (
	"errors"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

// FuzzAnalyzers matters because texts are analyzed while the log is applied, where a panic would stop every replica.
func FuzzAnalyzers(f *testing.F) {
	words, err := os.ReadFile("testdata/words.txt")
	if err != nil {
		f.Fatal(err)
	}
	letters, rng := []rune(string(words)), rand.New(rand.NewPCG(1, 1))
	for range 60 { // pieces of words in all scripts, joined at random
		var text strings.Builder
		for range 40 {
			at := rng.IntN(len(letters) - 6)
			text.WriteString(string(letters[at:at+1+rng.IntN(6)]) + []string{"", " ", " ", "'", "\xff", "\u200c"}[rng.IntN(6)])
		}
		f.Add(text.String())
	}
	for _, text := range []string{"", "*", "l'* ?'", `["" TO ـ]`, "ﾞ ｶﾞﾞ ้ ः", "// ـ~", "a@b.com.é x.orgé.org"} {
		f.Add(text)
	}
	all, err := Analyzers()
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, a := range all {
			last := uint32(0)
			for _, term := range a.Terms(text) {
				if term.Position <= last {
					t.Fatalf("%s: position %d follows %d", a.Name, term.Position, last)
				}
				last = term.Position
			}
			x := New(a, []string{"text"})
			x.Put(1, [][]string{{text}})
			if _, err := x.Search(text, Options{Limit: -1}); err != nil && !errors.As(err, new(*SyntaxError)) {
				t.Fatalf("%s: %v", a.Name, err)
			}
		}
	})
}

func TestThaiWordsAreFoundInsideText(t *testing.T) {
	x := New(analyzer(t, "thai"), []string{"text"})
	for id, text := range []string{"ฉันรักประเทศไทยมาก", "ประตูบ้าน", "อาหารไทย ๑๒"} {
		x.Put(uint64(id), [][]string{{text}})
	}
	for query, want := range map[string]int{"ประเทศ": 1, "ไทย": 2, "บ้าน 12": 2, "ชอบอาหาร": 1, "แมว": 0} {
		if hits, err := x.Search(query, Options{Limit: -1}); err != nil || len(hits) != want {
			t.Errorf("%s: %s (%v), want %d hits", query, show(hits), err, want)
		}
	}
}
