package apoc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/internal/csvgraph"
	"graticule/status"
)

const (
	importBatchBytes = 8 << 20 // of values end a batch before it has batchSize entities
	importIDBytes    = 64      // is the memory of a node's id, beside its text
)

// importing are apoc.import.*, which commit in batches.
func importing() []*exec.Procedure {
	var out []*exec.Procedure
	for _, f := range []struct {
		name, mode, inputs string
		batchSize          int64
		read               func(*importer) error
	}{
		{"csv", "SCHEMA", "nodes :: LIST<MAP>, rels :: LIST<MAP>, config :: MAP", 2000, (*importer).csv},
		{"json", "WRITE", "urlOrBinaryFile :: ANY, config = {} :: MAP", 5000, (*importer).json},
		{"graphml", "WRITE", "urlOrBinaryFile :: ANY, config :: MAP", 20_000, (*importer).graphML},
	} {
		p := procedure(f.mode, "apoc.import."+f.name+"("+f.inputs+progressResults,
			"Creates the nodes and relationships of files, in batches that are each a transaction.",
			func(c *call) ([][]graph.Value, error) {
				im := &importer{c: c, config: c.mapping("config"), ids: map[string]graph.NodeID{}}
				im.batchSize = number(im.config, "batchSize", number(im.config, "txBatchSize", f.batchSize))
				return im.run(f.name, f.read)
			})
		p.Batches = true
		out = append(out, p)
	}
	return out
}

// importer is one call.
type importer struct {
	c         *call
	config    *graph.Map
	batchSize int64
	ids       map[string]graph.NodeID // by their ids in the input

	tx         exec.InnerTransaction // nil between batches
	graph      exec.Graph
	batchBytes int64

	nodes, rels, properties, committed, batches int64
}

func (im *importer) run(format string, read func(*importer) error) ([][]graph.Value, error) {
	began := time.Now()
	defer func() {
		if im.tx != nil {
			im.tx.Rollback()
		}
	}()
	err := read(im)
	if err == nil {
		err = im.commit()
	}
	if err != nil {
		return nil, im.failure(err)
	}
	file, source := im.c.arg("urlOrBinaryFile"), "file"
	if file.Kind() == graph.KindBytes {
		file, source = graph.Null, "binary"
	}
	return [][]graph.Value{{
		file, graph.String(source), graph.String(format), graph.Int(im.nodes), graph.Int(im.rels), graph.Int(im.properties),
		graph.Int(time.Since(began).Milliseconds()), graph.Int(im.committed), graph.Int(im.batchSize), graph.Int(im.batches),
		graph.True, graph.Null,
	}}, nil
}

// failure says what stays of a failed import. Once a batch is committed the error is none that drivers retry.
func (im *importer) failure(err error) error {
	if im.tx != nil {
		if e := status.As(im.tx.Failure(err)); e != nil && e.Code != status.UnknownError { // not a fault of the input
			err = e
		}
	}
	switch e := status.As(err); {
	case im.c.Context.Err() != nil:
		return context.Cause(im.c.Context)
	case im.committed > 0:
		return failed("%v (%d nodes and relationships were committed before)", err, im.committed)
	case e != nil:
		return e
	}
	return failed("%v", err)
}

// open gives the text of an input to read.
func (im *importer) open(source graph.Value, read func(io.Reader) error) error {
	return im.c.readInput(source, exec.Request{}, read)
}

func (im *importer) begin() error {
	if im.tx != nil {
		return nil
	}
	tx, err := im.c.Begin()
	if err == nil {
		im.tx, im.graph, im.batchBytes = tx, tx.Graph(), 0
	}
	return err
}

func (im *importer) commit() error {
	tx := im.tx
	if im.tx = nil; tx == nil {
		return nil
	}
	if err := tx.Commit(im.c.Context); err != nil {
		return err
	}
	im.committed, im.batches = im.nodes+im.rels, im.batches+1
	return nil
}

// node creates a node that relationships find by key, unless that is "".
func (im *importer) node(key string, names []string, properties *graph.Map) (err error) {
	if _, twice := im.ids[key]; twice {
		return fmt.Errorf("the node id %q was there before", key)
	}
	if err := cmp.Or(im.begin(), im.c.Keep(int64(importIDBytes+len(key)))); err != nil {
		return err
	}
	labels := make([]graph.LabelID, len(names))
	for i, name := range names {
		if labels[i], err = im.graph.EnsureLabel(name); err != nil {
			return err
		}
	}
	slices.Sort(labels)
	id, err := im.graph.CreateNode(slices.Compact(labels))
	if err != nil {
		return err
	}
	if im.nodes++; key != "" {
		im.ids[strings.Clone(key)] = id
	}
	return im.fill(properties, func(k graph.KeyID, v graph.Value) (bool, error) { return im.graph.SetNodeProperty(id, k, v) })
}

func (im *importer) relationship(name string, start, end graph.NodeID, properties *graph.Map) error {
	if name == "" {
		return errors.New("a relationship has no type")
	}
	if err := im.begin(); err != nil {
		return err
	}
	typ, err := im.graph.EnsureType(name)
	if err != nil {
		return err
	}
	id, err := im.graph.CreateRel(typ, start, end)
	if err != nil {
		return err
	}
	im.rels++
	return im.fill(properties, func(k graph.KeyID, v graph.Value) (bool, error) { return im.graph.SetRelProperty(id, k, v) })
}

// fill sets the properties of a new entity, and commits the batch if it is full.
func (im *importer) fill(properties *graph.Map, set func(graph.KeyID, graph.Value) (bool, error)) error {
	for i := range properties.Len() {
		name, v := properties.At(i)
		v, err := fn.Storable(v)
		if err != nil {
			return fmt.Errorf("property %q: %s", name, messageOf(err))
		}
		key, err := im.graph.EnsureKey(name)
		if err != nil {
			return err
		}
		if _, err := set(key, v); err != nil {
			return err
		}
		im.properties++
		for _, e := range fn.ListOf(v) {
			if im.batchBytes += 16; e.Kind() == graph.KindString {
				im.batchBytes += int64(len(e.AsString()))
			}
		}
	}
	if im.batchBytes += 32; im.nodes+im.rels-im.committed >= im.batchSize || im.batchBytes >= importBatchBytes {
		return im.commit()
	}
	return nil
}

// typedAs converts a value of JSON, or each element of a list, to a type that CSV headers name.
func (im *importer) typedAs(kind string, v graph.Value) (_ graph.Value, err error) {
	switch v.Kind() {
	case graph.KindString:
		return csvgraph.Parse(kind, v.AsString())
	case graph.KindList:
		list := slices.Clone(v.AsList())
		for i := range list {
			if list[i], err = im.typedAs(kind, list[i]); err != nil {
				return graph.Null, err
			}
		}
		return graph.List(list), nil
	}
	w := jsonWriter{c: im.c.Functions()}
	if err := w.value(v); err != nil || v.IsNull() {
		return v, err
	}
	return csvgraph.Parse(kind, string(w.out))
}
