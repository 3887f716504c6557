package csvimport

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"graticule/internal/bom"
)

var (
	argumentWord = regexp.MustCompile(`#.*|(?:"[^"\n]*"|'[^'\n]*'|\S)+`)
	quotedPart   = regexp.MustCompile(`"([^"]*)"|'([^']*)'`)
	databaseName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]*$`)
	dataSuffix   = regexp.MustCompile(`(?i)\.(csv|tsv|txt|gz|zip)$`)
)

// expandFiles replaces each @FILE with the arguments in that file.
func expandFiles(args []string) (out []string, err error) {
	for i, arg := range args {
		if len(arg) < 2 || arg[0] != '@' || i > 0 && strings.HasSuffix(args[i-1], "delimiter") {
			out = append(out, arg)
			continue
		}
		text, err := readText(arg[1:])
		if err != nil {
			return nil, err
		}
		for _, word := range argumentWord.FindAllString(text, -1) {
			if word[0] != '#' {
				out = append(out, quotedPart.ReplaceAllString(word, "$1$2"))
			}
		}
	}
	return out, nil
}

func readText(name string) (string, error) {
	b, err := os.ReadFile(name)
	if err == nil {
		b, err = io.ReadAll(bom.NewReader(bytes.NewReader(b)))
	}
	return string(b), err
}

// normalize rewrites what neo4j-admin takes and pflag does not: `--flag true`, and several values after one --nodes.
func normalize(flags *pflag.FlagSet, args []string) (out []string) {
	repeats := "" // the flag that further bare words belong to
	for i := 0; i < len(args); i++ {
		arg := args[i]
		if arg == "--" {
			return append(out, args[i:]...)
		}
		if !strings.HasPrefix(arg, "-") {
			if repeats != "" && namesFiles(arg) {
				arg = repeats + "=" + arg
			}
			out = append(out, arg)
			continue
		}
		name, _, hasValue := strings.Cut(arg, "=")
		if repeats = ""; name == "--nodes" || name == "--relationships" {
			repeats = name
		}
		if f := flags.Lookup(strings.TrimPrefix(name, "--")); f != nil && !hasValue && i+1 < len(args) {
			next := strings.ToLower(args[i+1])
			files := name == "--multiline-fields" && !strings.HasPrefix(next, "-") && namesFiles(args[i+1])
			if f.NoOptDefVal == "" || next == "true" || next == "false" || files {
				i++
				arg += "=" + args[i]
			}
		}
		out = append(out, arg)
	}
	return out
}

// namesFiles tells files from the database's name, which may follow them.
func namesFiles(word string) bool {
	return !databaseName.MatchString(word) || dataSuffix.MatchString(word) || isFile(word)
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir()
}

// character reads the spellings of a delimiter or quote: itself, TAB, \t, U+007C, \u007C, or decimal \124.
func character(flag, text string) (string, error) {
	if len(text) > 2 && text[0] == text[len(text)-1] && (text[0] == '\'' || text[0] == '"') { // left by cmd.exe
		text = text[1 : len(text)-1]
	}
	if strings.EqualFold(text, "TAB") || text == `\t` {
		return "\t", nil
	}
	for _, form := range []struct {
		prefix string
		base   int
	}{{"U+", 16}, {"u+", 16}, {`\u`, 16}, {`\`, 10}} {
		if digits, ok := strings.CutPrefix(text, form.prefix); ok && digits != "" {
			n, err := strconv.ParseUint(digits, form.base, 21)
			if err != nil || !utf8.ValidRune(rune(n)) {
				return "", fmt.Errorf("%s: %q is no character; write it as it is, as TAB, or as U+007C", flag, text)
			}
			return string(rune(n)), nil
		}
	}
	return text, nil
}
