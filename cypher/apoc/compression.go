package apoc

import (
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"io"
	"strings"

	bzip2writer "github.com/dsnet/compress/bzip2"
	"github.com/klauspost/compress/snappy"
	"github.com/pierrec/lz4/v4"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"graticule/cypher/fn"
	"graticule/graph"
)

// compression is one of APOC's algorithms.
type compression string

const (
	uncompressed compression = "NONE"
	gzipped      compression = "GZIP"
	lz4Block     compression = "BLOCK_LZ4" // has no frames, so it is held in memory as a whole
)

func compressionOf(config *graph.Map, otherwise compression) (compression, error) {
	if option(config, "compression").IsNull() {
		return otherwise, nil
	}
	name, err := choiceOption(config, "compression", "NONE", "GZIP", "BZIP2", "DEFLATE", "BLOCK_LZ4", "FRAMED_SNAPPY")
	return compression(name), err
}

func (z compression) writer(to io.Writer) (io.WriteCloser, error) {
	switch z {
	case gzipped:
		return gzip.NewWriter(to), nil
	case "BZIP2":
		return bzip2writer.NewWriter(to, &bzip2writer.WriterConfig{Level: bzip2writer.BestCompression})
	case "DEFLATE":
		return zlib.NewWriter(to), nil
	case lz4Block:
		return &lz4Writer{to: to}, nil
	case "FRAMED_SNAPPY":
		return snappy.NewBufferedWriter(to), nil
	}
	return plainWriter{to}, nil
}

func (z compression) reader(c *fn.Context, in io.Reader) (io.Reader, error) {
	switch z {
	case gzipped:
		return gzip.NewReader(in)
	case "BZIP2":
		return bzip2.NewReader(in), nil
	case "DEFLATE":
		return zlib.NewReader(in)
	case lz4Block:
		return readLZ4(c, in)
	case "FRAMED_SNAPPY":
		return snappy.NewReader(in), nil
	}
	return in, nil
}

type plainWriter struct{ io.Writer }

func (plainWriter) Close() error { return nil }

type lz4Writer struct {
	bytes.Buffer
	to io.Writer
}

func (w *lz4Writer) Close() error {
	block := make([]byte, lz4.CompressBlockBound(w.Len()))
	n, err := lz4.CompressBlock(w.Bytes(), block, nil)
	if err == nil {
		_, err = w.to.Write(block[:n])
	}
	return err
}

// readLZ4 tries ever larger buffers, because a block does not tell its size.
func readLZ4(c *fn.Context, in io.Reader) (io.Reader, error) {
	const ratioMax = 255
	block, err := readWhole(c, in)
	for size := 4*len(block) + 64; err == nil; size *= 4 {
		if err := fits(c, int64(size)); err != nil {
			return nil, err
		}
		text := make([]byte, size)
		if n, err := lz4.UncompressBlock(block, text); err == nil {
			return bytes.NewReader(text[:n]), nil
		}
		if size > min(ratioMax*len(block), wholeMax) {
			err = errors.New("it is no LZ4 block, or too large")
		}
	}
	return nil, err
}

// charsetOf returns the encoding that a config names, nil for UTF-8.
func charsetOf(config *graph.Map) (encoding.Encoding, error) {
	name := textOption(config, "charset", "UTF-8")
	if strings.EqualFold(name, "UTF-8") || strings.EqualFold(name, "UTF8") {
		return nil, nil
	}
	if e, err := ianaindex.IANA.Encoding(name); err == nil && e != nil {
		return e, nil
	}
	if e, err := htmlindex.Get(name); err == nil {
		return e, nil
	}
	return nil, &failure{"java.nio.charset.UnsupportedCharsetException", "`charset` " + name}
}

func compressionFunctions() []*fn.Function {
	return []*fn.Function{
		function("apoc.util.compress(data! :: STRING, config = {} :: MAP) :: BYTEARRAY",
			"The text compressed, with GZIP unless the config names another algorithm.", compress),
		function("apoc.util.decompress(data! :: BYTEARRAY, config = {} :: MAP) :: STRING",
			"The text that apoc.util.compress was given.", decompress),
	}
}

func compress(c *fn.Context, a []graph.Value) (graph.Value, error) {
	text := a[0].AsString()
	z, err1 := compressionOf(a[1].AsMap(), gzipped)
	charset, err2 := charsetOf(a[1].AsMap())
	err := cmp.Or(err1, err2, fits(c, 3*int64(len(text))))
	if err == nil && charset != nil {
		if text, err = charset.NewEncoder().String(text); err != nil {
			err = illegal("`charset` cannot hold the text: %v", err)
		}
	}
	if err != nil {
		return graph.Null, err
	}
	var out bytes.Buffer
	w, err := z.writer(&out)
	if err != nil {
		return graph.Null, err
	}
	_, err = io.Copy(w, &whileRunning{c, strings.NewReader(text)})
	err = cmp.Or(err, w.Close())
	return graph.Bytes(out.Bytes()), err
}

func decompress(c *fn.Context, a []graph.Value) (graph.Value, error) {
	if a[0].Kind() != graph.KindBytes {
		return graph.Null, fn.TypeError("Can't coerce `%s` to ByteArray", fn.Inspect(a[0]))
	}
	z, err1 := compressionOf(a[1].AsMap(), gzipped)
	charset, err2 := charsetOf(a[1].AsMap())
	if err := cmp.Or(err1, err2); err != nil {
		return graph.Null, err
	}
	in, err := z.reader(c, bytes.NewReader(a[0].AsBytes()))
	if err != nil {
		return graph.Null, inputFailure(err)
	}
	if charset != nil {
		in = charset.NewDecoder().Reader(in)
	}
	text, err := readWhole(c, in)
	return graph.String(strings.ToValidUTF8(string(text), "\uFFFD")), inputFailure(err)
}
