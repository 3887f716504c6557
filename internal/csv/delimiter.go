package csv

import "strings"

// OtherDelimiter gives the usual delimiter, other than comma, that is most frequent in text, and how often it occurs.
func OtherDelimiter(text string, comma rune) (other rune, count int) {
	for _, d := range ",;\t|" {
		if n := strings.Count(text, string(d)); d != comma && n > count {
			other, count = d, n
		}
	}
	return other, count
}
