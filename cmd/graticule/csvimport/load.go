package csvimport

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"graticule/cmd/graticule/internal/seed"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/csvgraph"
)

// importer is one import.
type importer struct {
	*options
	b        *graphstore.Builder
	ids      *seed.IDMap
	spaces   csvgraph.Spaces
	labels   []graph.LabelID
	progress *seed.Progress
	report   io.Writer

	made    [2]int64 // nodes, relationships
	skipped int64
}

// build imports the nodes, then the relationships between them, and gives the statement that loads the result.
func (im *importer) build(ctx context.Context, s *seed.Seed) (string, error) {
	im.b, im.ids = s.Builder, s.IDs
	im.format.Key = im.b.Key
	im.format.Warn = func(text string) { im.progress.Printf("warning: %s", text) }
	for _, in := range im.inputs {
		g := &csvgraph.Group{Options: &im.format, Relationships: in.relationships}
		for _, name := range in.files {
			if err := im.readFile(ctx, g, in, name); err != nil {
				return "", err
			}
		}
		if !g.HasHeader() {
			im.format.Warn(in.files[0] + " is empty")
		}
	}
	if len(im.schema) > 0 {
		im.progress.Step("creating indexes and constraints", nil)
		store, err := s.Open()
		if err == nil {
			err = seed.ApplySchema(ctx, store, im.schema)
		}
		if err != nil {
			return "", err
		}
	}
	im.progress.Step("writing the backup", nil)
	return s.Write()
}

func (im *importer) readFile(ctx context.Context, g *csvgraph.Group, in input, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	im.format.Multiline = im.multilineOf(info)
	im.progress.Step(name, func(int64) float64 {
		at, err := f.Seek(0, io.SeekCurrent)
		if err != nil || strings.HasSuffix(name, ".zip") { // neither pipes nor archives are read by position
			return 0
		}
		return float64(at) / float64(info.Size())
	})
	add := im.node
	if in.relationships {
		add = im.relationship
	}
	return g.Read(name, f, func(r *csvgraph.Record) error {
		im.progress.Add(1)
		err := add(in.names, r)
		if bad, ok := err.(*badError); ok && bad.skip {
			err = im.skip(fmt.Sprintf("%s, line %d: %v", name, r.Line, bad))
		}
		return cmp.Or(err, ctx.Err())
	})
}

// warnMax is how many skipped records are told one by one.
const warnMax = 20

// badError is a record that may be skipped when the flags say so.
type badError struct {
	text string
	skip bool
}

func (e *badError) Error() string { return e.text }

func (im *importer) skip(why string) error {
	if im.skipped++; im.tolerance >= 0 && im.skipped > im.tolerance {
		return fmt.Errorf("more than %d records were skipped (--bad-tolerance)", im.tolerance)
	}
	if im.quiet {
		return nil
	}
	if im.skipped <= warnMax {
		im.progress.Printf("skipped: %s", why)
	}
	_, err := fmt.Fprintln(im.report, why)
	return err
}

func (im *importer) node(labels []string, r *csvgraph.Record) error {
	key := ""
	if r.ID.Given {
		key = im.spaces.Define(&r.ID)
		if _, twice, err := im.ids.Get(key); err != nil {
			return err
		} else if twice {
			return &badError{fmt.Sprintf("the id %q was there before (--skip-duplicate-nodes)", r.ID.Text), im.skipDuplicates}
		}
	}
	im.labels = im.labels[:0]
	for _, names := range [][]string{labels, r.Labels} {
		for _, name := range names {
			im.labels = append(im.labels, im.b.Label(name))
		}
	}
	node, err := im.b.Node(im.labels, r.Properties)
	if im.made[0]++; err == nil && r.ID.Given {
		err = im.ids.Add(key, node)
	}
	return err
}

func (im *importer) relationship(types []string, r *csvgraph.Record) error {
	start, err := im.find(&r.Start)
	if err != nil {
		return err
	}
	end, err := im.find(&r.End)
	if err != nil {
		return err
	}
	if r.Type == "" && len(types) == 1 {
		r.Type = types[0]
	}
	if r.Type == "" {
		return &badError{"a relationship without a type", im.skipBad}
	}
	im.made[1]++
	return im.b.Relationship(im.b.Type(r.Type), start, end, r.Properties)
}

func (im *importer) find(ref *csvgraph.Ref) (graph.NodeID, error) {
	if !ref.Given {
		return 0, &badError{"a relationship without :START_ID or :END_ID", im.skipBad}
	}
	node, found, err := im.ids.Get(im.spaces.Key(ref))
	if found || err != nil {
		return node, err
	}
	hint := "--skip-bad-relationships"
	if _, known := im.spaces[ref.Space]; !known {
		hint = strings.TrimSuffix("no nodes were read under a header with :ID("+ref.Space+")", "()")
	}
	return 0, &badError{fmt.Sprintf("no node has the %s %q (%s)", ref.Column, ref.Text, hint), im.skipBad}
}
