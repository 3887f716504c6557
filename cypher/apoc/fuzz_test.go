package apoc

import (
	"strings"
	"testing"
	"time"

	"graticule/cypher/fn"
	"graticule/graph"
)

// Cutting an input into chunks changes nothing about the values that are read from it.
func FuzzJSONStream(f *testing.F) {
	for _, seed := range []string{"{a: 1}\n[2,\n3] 4", "{'a': '\\'}'} // ]\n/* {\n*/ NaN", "{\"a\": \"\\\\\"}\n{", "/**/1\r// c\r2"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var whole, streamed []string
		into := func(list *[]string) func(graph.Value) error {
			return func(v graph.Value) error {
				*list = append(*list, fn.Inspect(v))
				return nil
			}
		}
		wholeErr := readJSONChunk(&fn.Context{}, []byte(text), 0, into(&whole))
		err := eachJSON(&fn.Context{}, strings.NewReader(text), into(&streamed))
		if (err == nil) != (wholeErr == nil) || err == nil && strings.Join(whole, " ") != strings.Join(streamed, " ") {
			t.Errorf("streamed %v, %v; whole %v, %v", streamed, err, whole, wholeErr)
		}
	})
}

func FuzzDatePatterns(f *testing.F) {
	f.Add("Wed Jul 10 12:00:00 CEST 2024", "EEE MMM dd HH:mm:ss zzz yyyy")
	f.Add("24-W53-7 -1 2020-W27-4", "YY-'W'ww-u D §")
	f.Add("202413 1.5+02:00:30", "yyyyMM[ A¤]XXX")
	f.Fuzz(func(_ *testing.T, text, pattern string) {
		if p, err := simplePattern(pattern); err == nil {
			if t, ok := p.readLeniently(text, time.UTC); ok {
				_, _ = p.format(nil, momentOf(t), true)
			}
		}
		if p, err := newPattern(pattern); err == nil {
			if m, _, err := p.strict(text); err == nil {
				_, _ = p.format(nil, m, false)
			}
		}
	})
}

func FuzzXML(f *testing.F) {
	f.Add(`<?xml version="1.0"?><a x:b="1">t<![CDATA[u]]><c/>v<!-- w --></a>`, "//*[@x:b or text()]/..")
	f.Fuzz(func(t *testing.T, text, path string) {
		c := &fn.Context{}
		found, err := selectXML(c, strings.NewReader(text), path)
		for _, n := range found {
			if err != nil || option(n.asMap(c, false).AsMap(), "_type").IsNull() {
				t.Errorf("found %v with the error %v", n, err)
			}
		}
	})
}
