package apoc_test

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"graticule/graph"
)

func tarball(t *testing.T, name, text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	err := w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))})
	_, written := io.WriteString(w, text)
	if err := cmp.Or(err, written, w.Close(), z.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestInputs(t *testing.T) {
	d := openDatabase(t, map[string]string{
		"a b#1.json": "\uFEFF{\"a\": 1}\r\n", "t.tar.gz": tarball(t, "./dir/a.json", `{"a": 2}`),
		"broken.json": "{}\n{}\n{\"a\" 1}\n", "latin.json": "{\"a\": \"\xe9\"}",
		"latin.xml": "<?xml version='1.0' encoding='ISO-8859-1'?><a><!-- c -->\xe9</a>", "crossed.xml": "<a>\n<b></a></b>",
		"deep.xml":   "<graphml>" + strings.Repeat("<a>", 2000),
		"flat.xml":   "<graphml>" + strings.Repeat("<a/><key id='k'/>", 2000) + "<node id='n'/></graphml>",
		"point.json": `{"type": "node", "properties": {"p": {"crs": "wgs-84", "latitude": 1, "longitude": 2}}}`,
	})
	outside := filepath.Join(t.TempDir(), "secret.json")
	if err := cmp.Or(os.WriteFile(outside, []byte("{}"), 0o600), os.Symlink(outside, filepath.Join(d.ImportDir, "link"))); err != nil {
		t.Fatal(err)
	}
	d.expect([][2]string{
		{"CALL apoc.load.json('a b#1.json')", "{a: 1}"},
		{"CALL apoc.load.json('file:///a%20b%231.json')", "{a: 1}"},
		{"CALL apoc.load.json('" + d.ImportDir + "/a b#1.json')", "{a: 1}"},
		{"CALL apoc.load.json('t.tar.gz!dir/a.json')", "{a: 2}"},
		{"CALL apoc.load.json('t.tar.gz!b.json')", "error…no file 'b.json'"},
		{"CALL apoc.load.json('t.tar.gz!b.json', '', {failOnError: false})", ""},
		{"CALL apoc.load.json('broken.json', '', {failOnError: false})", "error…ProcedureCallFailed…line 3"},
		{"CALL apoc.load.json('broken.json') YIELD value RETURN value LIMIT 1", "{}"},
		{"CALL apoc.load.json('latin.json')", "error…not UTF-8"},
		{"CALL apoc.load.json('a b#1.json', '', {compression: 'BLOCK_LZ4'})", "error…no LZ4 block"},
		{"CALL apoc.load.json('" + outside + "')", "error…ExternalResourceFailed"},
		{"CALL apoc.load.xml('link')", "error…ExternalResourceFailed"},
		{"CALL apoc.load.xml('latin.xml')", "{_text: 'é', _type: 'a'}"},
		{"CALL apoc.load.xml('crossed.xml')", "error…</a> does not close <b>…line 2"},
		{"CALL apoc.load.xml('latin.xml', '//[')", "error…XPathExpressionException"},
		{"CALL apoc.load.xml('latin.xml', 'count(//a)')", "error…selects no nodes"},
		{`CALL apoc.load.xml('latin.xml', '/a[replace (., "a", "aa")]')`, "error…no function of XPath 1.0"},
		{`CALL apoc.load.xml('latin.xml', '/a[concat(., "") != "replace("]')`, "{_text: 'é', _type: 'a'}"},
		{"CALL apoc.import.graphml('deep.xml', {})", "error…nested deeper than 1000"},
		{"CALL apoc.import.graphml('flat.xml', {}) YIELD nodes MATCH (n) DELETE n RETURN DISTINCT nodes", "1"},
		{"RETURN apoc.xml.parse(apoc.text.repeat('<a>', 2000))", "error…nested deeper than 1000"},
		{"CALL apoc.export.json.query('RETURN 1 AS a', 'file://out.json', {compression: 'FRAMED_SNAPPY'}) YIELD rows RETURN rows ; " +
			"CALL apoc.load.json('out.json', '', {compression: 'FRAMED_SNAPPY'})", "1 {a: 1}"},
		{"CALL apoc.import.json('point.json') YIELD nodes MATCH (n) RETURN n.`p.latitude`, n.p", "1 null"},
	})
}

func TestRequests(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = fmt.Fprintf(w, `{"got": %q}`, r.Method+" "+r.Header.Get("X-Key")+" "+string(body))
	}))
	defer web.Close()
	d := openDatabase(t, nil)
	d.parameters.Put("url", graph.String(web.URL))
	d.expect([][2]string{
		{"CALL apoc.load.jsonParams($url, {`X-Key`: 1}, null)", "{got: 'GET 1 '}"},
		{"CALL apoc.load.jsonParams($url, null, 'a=1')", "{got: 'POST  a=1'}"},
		{"CALL apoc.load.jsonParams($url, {method: 'PUT'}, '{}')", "{got: 'PUT  {}'}"},
		{`CALL apoc.load.jsonParams($url, {k: 'a\r\nX-Key: b'}, null)`, "error…invalid header"},
	})
	d.Blocked = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	d.expect([][2]string{{"CALL apoc.load.jsonParams($url, {}, 'a')", "error…is blocked"}})
}

func TestMemoryLimit(t *testing.T) {
	line := `{"a": "` + strings.Repeat("x", 1000) + `"}`
	d := openDatabase(t, map[string]string{
		"lines.json": strings.Repeat(line+"\n", 4000), "one.json": "[" + strings.Repeat(line+",", 4000) + "{}]",
		"big.xml": "<a>" + strings.Repeat("<b/>", 20_000) + "</a>", "words.xml": "<a>" + strings.Repeat("b ", 20_000) + "</a>",
		"tag.xml": "<graphml " + strings.Repeat(`a="" `, 50_000),
		"keys.json": `{"type": "node", "properties": {"` + strings.Repeat("k", 10_000) + `": {` + strings.Repeat(`"a": {`, 500) +
			strings.Repeat("}", 503),
	})
	d.must("UNWIND range(1, 20000) AS i CREATE (:N {i: i})")
	r, err := d.Run(t.Context(), "RETURN apoc.util.compress(apoc.text.repeat('x', 8000000))", nil)
	if err != nil {
		t.Fatal(err)
	}
	d.parameters.Put("bytes", r.Rows[0][0])
	d.MemoryLimit = 2 << 20
	d.expect([][2]string{{"CALL apoc.load.json('lines.json') YIELD value RETURN count(*)", "4000"}})
	for _, statement := range []string{
		"CALL apoc.load.json('one.json', '', {failOnError: false})", "CALL apoc.load.xml('big.xml', '/', {failOnError: false})",
		"CALL apoc.import.xml('words.xml')", "RETURN size(apoc.util.decompress($bytes))", "CALL apoc.graph.fromDB('g', {})",
		"CALL apoc.nodes.group(['N'], ['i'])", "RETURN apoc.hashing.fingerprintGraph()",
		"CALL apoc.search.nodeAllReduced({N: 'i'}, '>', 0)", "CALL apoc.cypher.runTimeboxed('MATCH (n) RETURN n', {}, 60000)",
		"CALL apoc.import.json('keys.json')", "CALL apoc.load.xml('words.xml', '/a[concat(" + strings.Repeat(".,", 100) + ".)]')",
		"CALL apoc.load.xml('tag.xml')", "CALL apoc.import.graphml('tag.xml', {})",
		"RETURN apoc.map.updateTree({k: 1}, 'k', [[1, {a: range(1, 2000), b: {k: 1}}]])",
	} {
		d.expect([][2]string{{statement, "error…Memory"}})
	}
}

func TestSlowXPathEndsWithItsStatement(t *testing.T) {
	d := openDatabase(t, map[string]string{"a.xml": "<a>" + strings.Repeat("<b/>", 1000) + "</a>"})
	const slow = "'//b[count(//b[count(//b[count(//b) = 0]) = 1]) = 1]', {failOnError: false}"
	ended := errors.New("ended")
	ctx, cancel := context.WithTimeoutCause(t.Context(), 100*time.Millisecond, ended)
	defer cancel()
	if _, err := d.Run(ctx, "CALL apoc.load.xml('a.xml', "+slow+")", nil); !errors.Is(err, ended) {
		t.Errorf("got %v", err)
	}
}
