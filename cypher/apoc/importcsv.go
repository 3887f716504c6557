package apoc

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"graticule/graph"
	"graticule/internal/csvgraph"
)

// csvImport reads files with the headers of neo4j-admin, and their cells as APOC does.
type csvImport struct {
	*importer
	spaces csvgraph.Spaces
	keys   []string
}

func (im *importer) csv() error {
	comma, quote := []rune(textOption(im.config, "delimiter", ",")), textOption(im.config, "quotationCharacter", `"`)
	if string(comma) == "TAB" {
		comma = []rune{'\t'}
	}
	between := textOption(im.config, "arrayDelimiter", ";")
	if len(comma) != 1 || len(quote) != 1 || between == "" {
		return errors.New("`delimiter`, `arrayDelimiter` and `quotationCharacter` are one character each")
	}
	in := &csvImport{importer: im, spaces: csvgraph.Spaces{}}
	options := &csvgraph.Options{
		Delimiter: comma[0], Quote: quote[0], ArrayDelimiter: between, Multiline: csvgraph.MultilineAlways,
		IntegerIDs: !truth(im.config, "stringIds", true), IDProperty: "__csv_id",
		APOC: true, IgnoreEmptyLists: truth(im.config, "ignoreEmptyCellArray", false),
		IgnoreEmpty: truth(im.config, "ignoreBlankString", false), SkipRows: number(im.config, "skipLines", 1) - 1,
		Key: func(name string) graph.KeyID {
			in.keys = append(in.keys, name)
			return graph.KeyID(len(in.keys) - 1)
		},
		Names: csvgraph.OptionNames{
			Delimiter: "`delimiter`", ArrayDelimiter: "`arrayDelimiter`", Encoding: "save it as UTF-8",
			Backslash: "double the quote instead", Trim: "remove the blanks", IgnoreExtra: "add :IGNORE columns",
			SkipHeaders: "remove the line",
		},
	}
	nodes := im.c.arg("nodes").AsListOrNil()
	for i, v := range slices.Concat(nodes, im.c.arg("rels").AsListOrNil()) {
		if v.Kind() != graph.KindMap {
			return errors.New("each input is a map with `fileName` or `data`")
		}
		file, group := v.AsMap(), csvgraph.Group{Options: options, Relationships: i >= len(nodes)}
		name, _, _ := strings.Cut(textOption(file, "fileName", "data"), "?")
		err := im.open(option(file, "fileName", "data"), func(text io.Reader) error {
			return group.Read(path.Base(name), text, func(r *csvgraph.Record) error { return in.add(file, r, group.Relationships) })
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (in *csvImport) add(file *graph.Map, r *csvgraph.Record, relationship bool) error {
	properties := graph.NewMap(len(r.Properties))
	for _, p := range r.Properties {
		blank := p.Value.Kind() == graph.KindString && strings.TrimSpace(p.Value.AsString()) == ""
		if !blank || !truth(in.config, "ignoreBlankString", false) {
			properties.Put(in.keys[p.Key], p.Value)
		}
	}
	if relationship {
		var ends []graph.NodeID
		for _, ref := range []*csvgraph.Ref{&r.Start, &r.End} {
			id, found := in.ids[in.spaces.Key(ref)]
			if !found {
				return fmt.Errorf("no node has the %s %q", ref.Column, ref.Text)
			}
			ends = append(ends, id)
		}
		return in.relationship(cmp.Or(r.Type, textOption(file, "type", "")), ends[0], ends[1], properties)
	}
	key := ""
	if r.ID.Given {
		key = in.spaces.Define(&r.ID)
	}
	if _, twice := in.ids[key]; !twice {
		return in.node(key, append(texts(option(file, "labels")), r.Labels...), properties)
	}
	if truth(in.config, "ignoreDuplicateNodes", false) {
		return nil
	}
	return fmt.Errorf("the id %q was there before (`ignoreDuplicateNodes`)", r.ID.Text)
}
