package apoc

import (
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

func phoneticFunctions() []*fn.Function {
	return []*fn.Function{
		function("apoc.text.doubleMetaphone(value :: STRING) :: STRING", "How the words of the text sound (Double Metaphone).",
			ofText(func(s string) string {
				if strings.TrimSpace(s) == "" {
					return s
				}
				var b strings.Builder
				for word := range strings.FieldsFuncSeq(s, func(r rune) bool { return !wordLetter(r) }) {
					b.WriteString(doubleMetaphone(strings.ToUpper(word)))
				}
				return b.String()
			})),
	}
}

func phoneticProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		typed(procedure("DEFAULT", "apoc.text.phoneticDelta(text1 :: STRING, text2 :: STRING) :: (phonetic1 :: STRING, phonetic2 :: STRING, delta :: INTEGER)",
			"Returns the Soundex codes of two texts, and in how many of their four places they agree.",
			func(c *call) ([][]graph.Value, error) {
				row, codes := make([]graph.Value, 3), [2]string{}
				for i, name := range []string{"text1", "text2"} {
					if codes[i] = soundex(c.text(name)); !c.arg(name).IsNull() {
						row[i] = graph.String(codes[i])
					}
				}
				agree := int64(0)
				for i := range min(len(codes[0]), len(codes[1])) {
					if codes[0][i] == codes[1][i] {
						agree++
					}
				}
				row[2] = graph.Int(agree)
				return oneRow(row...), nil
			})),
	}
}

// doubleMetaphone returns the primary code of Lawrence Philips' algorithm for a word of upper-case ASCII.
func doubleMetaphone(word string) string {
	const codeMax = 4
	m := &metaphone{word: word, slavic: strings.ContainsAny(word, "WK") || strings.Contains(word, "CZ")}
	m.germanic = m.begins("SCH")
	if m.begins("GN KN PN WR PS") {
		m.at++
	}
	code := ""
	for len(code) < codeMax && m.at < len(word) {
		sound, letters := m.next()
		code, m.at = code+sound, m.at+letters
	}
	return code[:min(len(code), codeMax)]
}

// metaphone is a place in a word. Its rules return a sound, and how many letters make it.
type metaphone struct {
	word             string
	at               int
	slavic, germanic bool
}

// has tells whether one of some spellings stands at an offset from the place.
func (m *metaphone) has(offset int, spellings string) bool {
	if at := m.at + offset; at >= 0 && at < len(m.word) {
		for s := range strings.SplitSeq(spellings, " ") {
			if strings.HasPrefix(m.word[at:], s) {
				return true
			}
		}
	}
	return false
}

func (m *metaphone) begins(spellings string) bool { return m.has(-m.at, spellings) }
func (m *metaphone) vowel(offset int) bool        { return m.has(offset, "A E I O U Y") }
func (m *metaphone) last(offset int) bool         { return m.at+offset == len(m.word)-1 }

// absorbing is a sound that takes the next letter too if that is one of some.
func (m *metaphone) absorbing(sound, letters string) (string, int) {
	if m.has(1, letters) {
		return sound, 2
	}
	return sound, 1
}

func soundIf(condition bool, then, otherwise string) string {
	if condition {
		return then
	}
	return otherwise
}

func (m *metaphone) next() (sound string, letters int) {
	switch letter := m.word[m.at : m.at+1]; letter {
	case "A", "E", "I", "O", "U", "Y":
		return soundIf(m.at == 0, "A", ""), 1
	case "B":
		return m.absorbing("P", "B")
	case "C":
		return m.c()
	case "D":
		if m.has(0, "DGI DGE DGY") {
			return "J", 3
		}
		return m.absorbing(soundIf(m.has(1, "G"), "TK", "T"), "G T D")
	case "F", "K", "N", "L":
		return m.absorbing(letter, letter)
	case "G":
		return m.g()
	case "H":
		if (m.at == 0 || m.vowel(-1)) && m.vowel(1) {
			return "H", 2
		}
	case "J":
		return m.j()
	case "M":
		if m.has(-1, "UMB") && (m.last(1) || m.has(2, "ER")) {
			return "M", 2
		}
		return m.absorbing("M", "M")
	case "P":
		return m.absorbing(soundIf(m.has(1, "H"), "F", "P"), "H P B")
	case "Q":
		return m.absorbing("K", "Q")
	case "R":
		return m.absorbing(soundIf(m.last(0) && !m.slavic && m.has(-2, "IE") && !m.has(-4, "ME MA"), "", "R"), "R")
	case "S":
		return m.s()
	case "T":
		return m.t()
	case "V":
		return m.absorbing("F", "V")
	case "W":
		return m.w()
	case "X":
		if m.at == 0 {
			return "S", 1
		}
		return m.absorbing(soundIf(m.last(0) && m.has(-2, "AU OU"), "", "KS"), "C X")
	case "Z":
		return m.absorbing(soundIf(m.has(1, "H"), "J", "S"), "H Z")
	}
	return "", 1
}

func (m *metaphone) c() (string, int) {
	switch {
	case m.has(0, "CHIA"),
		m.at > 1 && !m.vowel(-2) && m.has(-1, "ACH") && (!m.has(2, "I E") || m.has(-2, "BACHER MACHER")):
		return "K", 2
	case m.at == 0 && m.has(0, "CAESAR"):
		return "S", 2
	case m.has(0, "CH"):
		return soundIf(m.hardCH(), "K", "X"), 2
	case m.has(0, "CZ") && !m.has(-2, "WICZ"):
		return "S", 2
	case m.has(1, "CIA"):
		return "X", 3
	case m.has(0, "CC") && (m.at != 1 || !m.begins("M")):
		if m.has(2, "I E H") && !m.has(2, "HU") {
			return soundIf(m.at == 1 && m.begins("A") || m.has(-1, "UCCEE UCCES"), "KS", "X"), 3
		}
		return "K", 2
	case m.has(0, "CI CE CY"):
		return "S", 2
	case m.has(1, "CE CI"):
		return "K", 1
	}
	return m.absorbing("K", "C K G Q")
}

func (m *metaphone) hardCH() bool {
	greek := m.at == 0 && m.has(1, "HARAC HARIS HOR HYM HIA HEM") && !m.begins("CHORE")
	beforeConsonant := (m.at == 0 || m.has(-1, "A O U E")) && (m.has(2, "L R N M B H F V W") || m.last(1))
	return m.at > 0 && (m.has(0, "CHAE") || m.begins("MC")) || greek || m.germanic ||
		m.has(-2, "ORCHES ARCHIT ORCHID") || m.has(2, "T S") || beforeConsonant
}

func (m *metaphone) g() (string, int) {
	switch {
	case m.has(1, "H"):
		return m.gh(), 2
	case m.has(1, "N"):
		return soundIf(m.slavic || m.at == 1 && m.vowel(-1) || m.has(2, "EY"), "KN", "N"), 2
	case m.has(1, "LI") && !m.slavic:
		return "KL", 2
	case m.at == 0 && m.has(1, "Y ES EP EB EL EY IB IL IN IE EI ER"),
		m.has(1, "ER Y") && !m.begins("DANGER RANGER MANGER") && !m.has(-1, "E I RGY OGY"):
		return "K", 2
	case m.has(1, "E I Y") || m.has(-1, "AGGI OGGI"):
		return soundIf(m.germanic || m.has(1, "ET"), "K", "J"), 2
	}
	return m.absorbing("K", "G")
}

func (m *metaphone) gh() string {
	switch {
	case m.at == 0:
		return soundIf(m.has(2, "I"), "J", "K")
	case !m.vowel(-1):
		return "K"
	case m.has(-2, "B H D") || m.has(-3, "B H D") || m.has(-4, "B H"):
		return ""
	case m.has(-1, "U") && m.has(-3, "C G L R T"):
		return "F"
	}
	return soundIf(m.has(-1, "I"), "", "K")
}

func (m *metaphone) j() (string, int) {
	if m.has(0, "JOSE") {
		return soundIf(len(m.word) == len("JOSE"), "H", "J"), 1
	}
	spanish := m.vowel(-1) && !m.slavic && m.has(1, "A O")
	voiced := m.at == 0 || spanish || m.last(0) || !m.has(1, "L T K S N M B Z") && !m.has(-1, "S K L")
	return m.absorbing(soundIf(voiced, "J", ""), "J")
}

func (m *metaphone) s() (string, int) {
	switch {
	case m.has(-1, "ISL YSL"):
		return "", 1
	case m.at == 0 && m.has(0, "SUGAR"):
		return "X", 1
	case m.has(0, "SH"):
		return soundIf(m.has(1, "HEIM HOEK HOLM HOLZ"), "S", "X"), 2
	case m.has(0, "SIO SIA SCI SCE SCY"):
		return "S", 3
	case m.has(0, "SCH"):
		return soundIf(m.has(3, "OO UY ED EM"), "SK", "X"), 3
	case m.has(0, "SC"):
		return "SK", 3
	}
	return m.absorbing(soundIf(m.last(0) && m.has(-2, "AI OI"), "", "S"), "S Z")
}

func (m *metaphone) t() (string, int) {
	switch {
	case m.has(0, "TION TIA TCH"):
		return "X", 3
	case m.has(0, "TH TTH"):
		return soundIf(m.has(2, "OM AM") || m.germanic, "T", "0"), 2
	}
	return m.absorbing("T", "T D")
}

func (m *metaphone) w() (string, int) {
	switch {
	case m.has(0, "WR"):
		return "R", 2
	case m.at == 0 && (m.vowel(1) || m.has(1, "H")):
		return "A", 1
	case m.has(0, "WICZ WITZ") && !m.germanic:
		return "TS", 4
	}
	return "", 1
}
