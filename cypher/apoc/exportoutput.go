package apoc

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"graticule/cypher/exec"
	"graticule/graph"
)

// exportFilesMax is how many files one export may write; all are open until it ends.
const exportFilesMax = 500

// export is one call: where its text goes, and what was counted.
type export struct {
	c      *call
	config *graph.Map
	format string
	from   *selection
	began  time.Time
	z      compression

	w       exportWriter             // holds the text since the last drain
	part    string                   // of a split export, which that text belongs to
	file    string                   // "": the text goes to the client
	outputs map[string]*exportOutput // by part
	rows    [][]graph.Value

	batchSize, batches           int64
	nodes, rels, properties, all int64
}

// exportOutput is a file, or the text of one column of the next row.
type exportOutput struct {
	*bufio.Writer
	file *exec.ExportFile
	text bytes.Buffer
	z    io.WriteCloser
}

func (o *exportOutput) finish() error {
	if err := o.Flush(); err != nil {
		return err
	}
	return o.z.Close()
}

func (c *call) export(format string, choose func(*call) (*selection, error), write func(*export, *selection) error) ([][]graph.Value, error) {
	config := c.mapping("config")
	nodeProperties := truth(config, "writeNodeProperties", true)
	x := &export{
		c: c, config: config, format: format, began: time.Now(), outputs: map[string]*exportOutput{},
		w:         exportWriter{jsonWriter: jsonWriter{c: c.Functions()}, nodeProperties: nodeProperties, relProperties: truth(config, "writeRelationshipProperties", nodeProperties)},
		batchSize: number(config, "batchSize", 20_000),
	}
	defer func() {
		for _, o := range x.outputs {
			if o.file != nil {
				o.file.Close()
			}
		}
	}()
	err := x.target(c.text("file"))
	if err == nil {
		x.from, err = choose(c)
	}
	if err == nil {
		err = write(x, x.from)
	}
	for _, o := range x.outputs {
		if err == nil {
			err = o.file.Commit()
		}
	}
	return x.rows, err
}

func (x *export) target(file string) (err error) {
	streams := truth(x.config, "stream", false) || truth(x.config, "streamStatements", false) || x.format == "cypher"
	if !x.c.MayExport() && (file != "" || !streams) {
		return failed("Export to files not enabled, please set apoc.export.file.enabled=true in your apoc.conf.\n" +
			"Otherwise, if you are running in a cloud environment without filesystem access, use the `{stream:true}` " +
			"config and null as a 'file' parameter to stream the export back to your client.")
	}
	name, host, isFile := fileName(x.c.ImportDir(), file)
	if !isFile || host != "" || name == "" && file != "" {
		return illegal("exports go to files in the import folder: give a name, or file:///name")
	}
	x.file = name
	x.z, err = compressionOf(x.config, uncompressed)
	return err
}

// output gives that of the current part: all.csv has its part "nodes" in all.nodes.csv.
func (x *export) output() (o *exportOutput, err error) {
	if o = x.outputs[x.part]; o != nil {
		return o, nil
	}
	if len(x.outputs) == exportFilesMax {
		return nil, failed("the export needs more than %d files", exportFilesMax)
	}
	o = &exportOutput{}
	var to io.Writer = &o.text
	if name := x.file; name != "" {
		if x.part != "" {
			plain := strings.TrimSuffix(name, ".gz")
			at := len(plain) - len(path.Ext(plain))
			name = name[:at] + "." + x.part + name[at:]
		}
		if o.file, err = x.c.Create(name); err != nil {
			return nil, err
		}
		to = o.file
	}
	o.z, err = x.z.writer(to)
	o.Writer, x.outputs[x.part] = bufio.NewWriterSize(o.z, 32<<10), o
	return o, err
}

func (x *export) print(texts ...string) {
	for _, text := range texts {
		x.w.out = append(x.w.out, text...)
	}
}

// drain moves the text to its output. What goes to the client counts as memory of the transaction.
func (x *export) drain() error {
	o, err := x.output()
	if err != nil {
		return err
	}
	kept, err := o.Write(x.w.out)
	if x.w.out = x.w.out[:0]; o.file != nil && x.z != lz4Block {
		kept = 0
	}
	return cmp.Or(err, x.c.Keep(int64(kept)))
}

// result ends a batch. The client gets a row for each; an export to files has only the last.
func (x *export) result(done bool) error {
	if err := x.drain(); err != nil || x.file != "" && !done {
		return err
	}
	data := map[string]graph.Value{}
	for part, o := range x.outputs {
		switch err := o.finish(); {
		case err != nil:
			return err
		case o.file != nil:
			continue
		case x.z != uncompressed:
			data[part] = graph.Bytes(o.text.Bytes())
		default:
			data[part] = graph.String(o.text.String())
		}
		delete(x.outputs, part)
	}
	row := []graph.Value{
		x.c.arg("file"), graph.String(x.from.source), graph.String(x.format), graph.Int(x.nodes), graph.Int(x.rels),
		graph.Int(x.properties), graph.Int(time.Since(x.began).Milliseconds()), graph.Int(x.all), graph.Int(x.batchSize),
	}
	if x.format == "cypher" {
		row = slices.Insert(row, 1, graph.Int(x.batches))
		row = append(row, data[""], data["nodes"], data["relationships"], data["schema"], data["cleanup"])
	} else {
		row = append(row, graph.Int(x.batches), graph.Bool(done), data[""])
	}
	x.rows = append(x.rows, row)
	return nil
}
