package csvimport

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"

	"graticule/cmd/graticule/config"
	"graticule/cypher/parser"
	"graticule/internal/csvgraph"
)

// options are the flags of the command: those of `neo4j-admin database import full`, and --to-path.
type options struct {
	nodes, relationships                              []string
	to, idType, inputType, delimiter, quote, encoding string
	multiline, schemaFile, reportFile, configFile     string
	skipBad, skipDuplicates, quiet, normalize, expand bool
	tolerance                                         int64

	// Completed from the above.
	format         csvgraph.Options
	inputs         []input
	multilineFiles []string
	schema         []string
}

func (o *options) register(f *pflag.FlagSet) {
	f.StringArrayVar(&o.nodes, "nodes", nil, "[LABEL[:LABEL]…=]FILE[,FILE…]; the first line is the header; "+
		"names may be patterns or regular expressions, files GZIP or ZIP")
	f.StringArrayVar(&o.relationships, "relationships", nil, "[TYPE=]FILE[,FILE…]")
	f.StringVar(&o.to, "to-path", ".", "folder for the backup file; it holds the data twice for a moment")
	f.StringVar(&o.schemaFile, "schema", "", "file of Cypher commands that create indexes and constraints")
	f.StringVar(&o.idType, "id-type", "string", "string or integer; actual is read as integer")
	f.StringVar(&o.inputType, "input-type", "csv", "only csv")
	f.StringVar(&o.encoding, "input-encoding", "UTF-8", "character set of files without a byte order mark")
	f.StringVar(&o.delimiter, "delimiter", ",", "between fields: a character, TAB, or a code such as U+007C")
	f.StringVar(&o.format.ArrayDelimiter, "array-delimiter", ";", "between the elements of lists, and between labels")
	f.StringVar(&o.quote, "quote", `"`, "the quote character")
	f.BoolVar(&o.format.Backslash, "legacy-style-quoting", false, `read \" within quotes as a quote`)
	f.StringVar(&o.multiline, "multiline-fields", "", "whether fields may span lines: true, false, or the files "+
		"where they may (default: unless the lines look like records)")
	f.Lookup("multiline-fields").NoOptDefVal = "true"
	f.BoolVar(&o.format.SkipHeaders, "auto-skip-subsequent-headers", false, "skip repetitions of the header")
	f.BoolVar(&o.format.IgnoreExtra, "ignore-extra-columns", false, "skip fields that have no header")
	f.BoolVar(&o.format.IgnoreEmpty, "ignore-empty-strings", false, "store no property for an empty text in quotes")
	f.BoolVar(&o.format.Trim, "trim-strings", false, "remove blanks around fields and list elements")
	f.BoolVar(&o.normalize, "normalize-types", true, "read byte, short, int and float with 64 bits outside lists")
	f.BoolVar(&o.skipBad, "skip-bad-relationships", false, "skip relationships whose nodes are missing, or without a type")
	f.BoolVar(&o.skipDuplicates, "skip-duplicate-nodes", false, "skip nodes whose id was there before")
	f.Int64Var(&o.tolerance, "bad-tolerance", 1000, "how many records may be skipped; -1: any number")
	f.StringVar(&o.reportFile, "report-file", "", "file that lists every skipped record")
	f.BoolVar(&o.quiet, "skip-bad-entries-logging", false, "do not list skipped records")
	f.StringVar(&o.configFile, "additional-config", "", "configuration file, for db.temporal.timezone")
	f.BoolVar(&o.expand, "expand-commands", false, "run the $(commands) of that file")

	const unneeded = "accepted from neo4j-admin; has no effect"
	for _, name := range []string{"overwrite-destination", "strict", "verbose"} {
		f.Bool(name, false, unneeded)
	}
	for _, name := range []string{
		"format", "high-parallel-io", "max-off-heap-memory", "multiline-fields-format", "read-buffer-size", "threads",
	} {
		f.String(name, "", unneeded)
	}
}

// complete checks the flags and finds all files, before any is imported.
func (o *options) complete() (err error) {
	idType := slices.Index([]string{"string", "integer", "actual"}, strings.ToLower(o.idType))
	switch {
	case len(o.nodes) == 0:
		return errors.New("there are no --nodes to import")
	case idType < 0:
		return fmt.Errorf("--id-type is string, integer or actual, not %q", o.idType)
	case !strings.EqualFold(o.inputType, "csv"):
		return fmt.Errorf("--input-type=%s is not supported: convert the files to CSV", o.inputType)
	}
	o.format.IntegerIDs, o.format.NarrowNumbers = idType > 0, !o.normalize
	o.format.Names = csvgraph.OptionNames{
		Delimiter: "--delimiter", ArrayDelimiter: "--array-delimiter", Encoding: "--input-encoding",
		Multiline: "--multiline-fields=true", Backslash: "--legacy-style-quoting", Trim: "--trim-strings",
		IgnoreExtra: "--ignore-extra-columns", SkipHeaders: "--auto-skip-subsequent-headers",
	}
	if o.format.Encoding, err = encodingOf(o.encoding); err != nil {
		return err
	}
	for i, text := range slices.Concat(o.nodes, o.relationships) {
		in, err := parseInput(text, i >= len(o.nodes))
		if err != nil {
			return err
		}
		o.inputs = append(o.inputs, in)
	}
	if !slices.Contains([]string{"", "true", "false"}, strings.ToLower(o.multiline)) {
		if o.multilineFiles, err = findFiles(o.multiline); err != nil {
			return fmt.Errorf("--multiline-fields: %w", err)
		}
	}
	if o.schemaFile != "" {
		text, err := readText(o.schemaFile)
		if err != nil {
			return fmt.Errorf("--schema: %w", err)
		}
		o.schema = parser.Split(text)
	}
	return errors.Join(o.readCharacters(), o.readConfig())
}

func (o *options) readCharacters() error {
	comma, err1 := character("--delimiter", o.delimiter)
	array, err2 := character("--array-delimiter", o.format.ArrayDelimiter)
	quote, err3 := character("--quote", o.quote)
	switch err := errors.Join(err1, err2, err3); {
	case err != nil:
		return err
	case utf8.RuneCountInString(comma) != 1 || array == "":
		return errors.New("--delimiter is one character, --array-delimiter at least one")
	case len(quote) != 1 || quote == comma || strings.ContainsAny(quote+comma, "\r\n"):
		return errors.New("--quote is one ASCII character other than --delimiter, and neither is a line end")
	}
	o.format.Delimiter, o.format.ArrayDelimiter, o.format.Quote = []rune(comma)[0], array, quote[0]
	return nil
}

func (o *options) readConfig() error {
	if o.configFile == "" {
		return nil
	}
	text, err := readText(o.configFile)
	if err != nil {
		return fmt.Errorf("--additional-config: %w", err)
	}
	cfg, _, err := config.Load(config.Sources{File: strings.NewReader(text), ExpandCommands: o.expand})
	for _, s := range cfg.Settings {
		if s.Name == "db.temporal.timezone" {
			o.format.Zone = s.Value
		}
	}
	return err
}

// encodingOf gives nil for UTF-8, whose decoder would hide wrong bytes.
func encodingOf(name string) (encoding.Encoding, error) {
	e, _ := ianaindex.IANA.Encoding(name)
	if e == nil {
		e, _ = htmlindex.Get(name) // knows utf8 and cp1252
	}
	switch e {
	case nil:
		return nil, fmt.Errorf("--input-encoding: %q is not a known character set, such as windows-1252 or UTF-16LE", name)
	case unicode.UTF8:
		return nil, nil
	}
	return e, nil
}

// multilineOf says whether the fields of a file may span lines.
func (o *options) multilineOf(file os.FileInfo) csvgraph.Multiline {
	same := func(name string) bool {
		other, err := os.Stat(name)
		return err == nil && os.SameFile(file, other)
	}
	switch {
	case o.multiline == "":
		return csvgraph.MultilineUnlessRecords
	case strings.EqualFold(o.multiline, "true"), slices.ContainsFunc(o.multilineFiles, same):
		return csvgraph.MultilineAlways
	}
	return csvgraph.MultilineNever
}
