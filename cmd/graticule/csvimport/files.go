package csvimport

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// input is one --nodes or --relationships: files that share the header of the first.
type input struct {
	relationships bool
	names         []string // labels, or one type
	files         []string
}

var (
	fileItem = regexp.MustCompile(`'[^']*'|(?:\{[^}]*\}|[^,])+`) // commas within {1,3} separate nothing
	digitRun = regexp.MustCompile(`\d+`)
)

// parseInput reads Name:Name=file,file.
func parseInput(text string, relationships bool) (in input, err error) {
	if names, files, ok := strings.Cut(text, "="); ok && !isFile(text) {
		in.names, text = strings.FieldsFunc(names, func(r rune) bool { return r == ':' }), files
	}
	if in.relationships = relationships; relationships && len(in.names) > 1 {
		return in, fmt.Errorf("a relationship has one type, not %s", strings.Join(in.names, ":"))
	}
	in.files, err = findFiles(text)
	return in, err
}

// findFiles resolves a list in which each item is a file, a shell pattern, or a regular expression for a file's name.
func findFiles(list string) (all []string, err error) {
	for _, name := range fileItem.FindAllString(list, -1) {
		if isFile(name) {
			all = append(all, name)
			continue
		}
		name = strings.TrimPrefix(strings.Trim(name, "' "), "file://")
		if strings.Contains(name, "://") {
			return nil, fmt.Errorf("%s: only local files are read; download it first", name)
		}
		found, _ := filepath.Glob(name) // a malformed pattern may still be a regular expression
		if matched := matchFiles(name); len(found) == 0 || strings.Contains(name, ".*") && len(matched) > len(found) {
			found = matched
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("%s: there is no such file", name)
		}
		all = append(all, found...)
	}
	if all == nil {
		return nil, fmt.Errorf("%q names no file", list)
	}
	return all, nil
}

// matchFiles gives the files whose names match, part2 before part10.
func matchFiles(pattern string) (found []string) {
	dir, name := path.Split(pattern)
	re, err := regexp.Compile("^(?:" + strings.ReplaceAll(name, `\\`, `\`) + ")$")
	if err != nil {
		return nil
	}
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // an unreadable folder has no match
	for _, e := range entries {
		if !e.IsDir() && re.MatchString(e.Name()) {
			found = append(found, dir+e.Name())
		}
	}
	padded := func(s string) string {
		return digitRun.ReplaceAllStringFunc(s, func(digits string) string { return fmt.Sprintf("%020s", digits) })
	}
	slices.SortStableFunc(found, func(a, b string) int { return cmp.Compare(padded(a), padded(b)) })
	return found
}
