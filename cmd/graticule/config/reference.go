package config

import (
	"cmp"
	"log/slog"
	"slices"
	"strings"
)

// referencePage gives docs/settings.md.
func referencePage() string {
	var lines []string
	row := func(cells ...string) {
		for i, c := range cells {
			cells[i] = strings.ReplaceAll(c, "|", `\|`)
		}
		lines = append(lines, "| "+strings.Join(cells, " | ")+" |")
	}
	section := func(title, text string, columns ...string) {
		lines = append(lines, "", "## "+title, "", text, "")
		row(columns...)
		lines = append(lines, strings.Repeat("|---", len(columns))+"|")
	}
	lines = append(lines, "# Settings", "",
		"[Configuration](configuration.md) explains where settings come from. This page is the output of",
		"`graticule config reference`; `go test ./cmd/graticule/config -run Reference -update` rewrites it.")

	table := append(settings(), oidcSettings(anyOIDC)...)
	for _, f := range families() {
		table = append(table, setting{f.prefix + ".<" + f.member + ">", "", f.description, f.kind(f.member)})
	}
	slices.SortFunc(table, func(a, b setting) int { return cmp.Compare(a.name, b.name) })
	section("Honoured", "`dbms.setConfigValue` changes a dynamic setting on one server until it restarts. Durations "+
		"take `ms`, `s` (the default), `m`, `h` or `d`; sizes take `k`, `m`, `g` or `t`.",
		"Setting", "Default", "Values", "Description")
	for _, st := range table {
		valid := cmp.Or(map[string]string{aDuration: "A duration.", aSize: "A size."}[st.valid], st.valid)
		if st.live {
			valid += " Dynamic."
		}
		description := strings.NewReplacer("<", "&lt;", "*", `\*`).Replace(st.description)
		row(code(st.name), code(initials(st)...), valid, description)
	}

	section("Aliases", "Names from other versions of Neo4j. The current name wins when both are set.", "Alias", "Read as")
	for _, st := range table {
		if names := aliases[st.name]; names != nil {
			row(code(names...), code(st.name))
		}
	}
	for _, r := range renamed {
		row(code(r[1]+"*"), code(r[0]+"*"))
	}

	for _, s := range []struct {
		level       slog.Level
		title, text string
	}{
		{slog.LevelError, "Unsupported: stops a first start", "On an existing data folder these are logged as errors. " +
			"In this table and the next two, `*` covers the names that are not listed more precisely elsewhere. " +
			"Values shown after `=`, and empty ones, are accepted."},
		{slog.LevelWarn, "Unsupported: logs a warning", "The server starts without them."},
		{slog.LevelDebug, "Irrelevant", "These have nothing to act on."},
	} {
		section(s.title, s.text, "Settings", "Note")
		for _, g := range foreignGroups {
			if g.level == s.level {
				row(code(strings.Fields(g.names)...), g.advice)
			}
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// initials splits a default that is a list, so that it can wrap. A distinguished name is not one.
func initials(st setting) []string {
	if strings.Contains(st.initial, "=") {
		return []string{st.initial}
	}
	return strings.Split(st.initial, ",")
}

func code(words ...string) string {
	if words[0] == "" {
		return ""
	}
	return "`" + strings.Join(words, "`, `") + "`"
}
