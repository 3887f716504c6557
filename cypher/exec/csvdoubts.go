package exec

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"graticule/cypher/internal/eval"
	"graticule/cypher/notice"
	"graticule/internal/csv"
	"graticule/status"
)

// warningsMax limits the warnings of a statement that reads many files.
const warningsMax = 10

// csvDoubts warns of input that LOAD CSV accepts, as Neo4j's does, although some of it is lost. Each kind is reported
// once for a file.
type csvDoubts struct {
	run            *eval.Run
	records        *csv.Reader
	comma          rune
	encoding, wide bool
}

func (d *csvDoubts) warn(format string, args ...any) {
	if r := d.run; len(executionOf(r).warnings) < warningsMax {
		file, _, _ := strings.Cut(r.CSVFile, "?") // the query and the authority may hold credentials
		place := fmt.Sprintf("%s, line %d: ", file[strings.LastIndexAny(file, "/@")+1:], d.records.FirstLine())
		executionOf(r).warnings = append(executionOf(r).warnings, notice.DoubtfulCSV(place+fmt.Sprintf(format, args...)))
	}
}

func (d *csvDoubts) header(names []string) {
	seen := map[string]bool{}
	for _, name := range names {
		if seen[name] && name != "" {
			d.warn("the header has the column %.60q twice; only the last is read.", name)
		}
		seen[name] = true
	}
	if other, n := csv.OtherDelimiter(names[0], d.comma); len(names) == 1 && n > 0 {
		d.warn("the header is one column; the file may need FIELDTERMINATOR %q.", other)
	} else if len(seen) <= 2 && seen[""] && names[len(names)-1] == "" {
		d.warn("the header has columns without a name; it may be a title row.")
	}
}

// row looks at the last record; columns is 0 without a header.
func (d *csvDoubts) row(fields, columns int) {
	if raw := d.records.Raw(); !d.encoding && (!utf8.Valid(raw) || bytes.IndexByte(raw, 0) >= 0) {
		d.encoding = true
		d.warn("the text is not UTF-8, so characters are lost; save the file as UTF-8.")
	}
	if !d.wide && columns > 0 && fields > columns {
		d.wide = true
		d.warn("%d fields under a header of %d, which may be a title row; the others are not read.", fields, columns)
	}
}

// Warnings gives the notifications about the data read so far.
func (res *Result) Warnings() []status.Notification {
	if res.run == nil {
		return nil
	}
	return executionOf(res.run).warnings
}
