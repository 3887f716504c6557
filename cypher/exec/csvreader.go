package exec

import (
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"graticule/graph"
	"graticule/internal/csv"
	"graticule/status"
)

// decompressed gives the text of a resource, whatever way it is packed.
var decompressed = csv.Decompressed

// nextRecord gives the next record, whose empty fields without quotes are null.
func nextRecord(records *csv.Reader) ([]graph.Value, error) {
	fields, err := records.Next()
	var quote *csv.QuoteError
	var after *csv.AfterQuoteError
	switch {
	case errors.As(err, &after):
		hint := "A quote within quotes must be doubled."
		if other, n := csv.OtherDelimiter(after.After[:1], 0); n > 0 {
			hint = fmt.Sprintf("The file may need FIELDTERMINATOR %q.", other)
		} else if after.Backslash {
			hint = `The setting db.import.csv.legacy_quote_escaping says whether \" is a quote.`
		}
		return nil, status.New(status.ExecutionFailed, "50N00", "The CSV resource cannot be read: %v. %s", after, hint)
	case errors.Is(err, io.EOF):
		return nil, err
	case errors.As(err, &quote):
		return nil, status.New(status.ExecutionFailed, "50N00", "%v", quote)
	case err != nil:
		return nil, status.New(status.ExternalResourceFailed, "50N42", "The CSV resource cannot be read: %v", err)
	}
	record := make([]graph.Value, len(fields))
	for i, f := range fields {
		if len(f) > csvFieldMax && utf8.RuneCount(f) > csvFieldMax {
			return nil, status.New(status.ExternalResourceFailed, "50N42", "A field of the CSV resource is larger than %d characters.", csvFieldMax)
		}
		if f != nil {
			record[i] = graph.String(string(f))
		}
	}
	return record, nil
}
