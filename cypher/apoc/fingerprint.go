package apoc

import (
	"cmp"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"fmt"
	"hash"
	"io"
	"slices"
	"strconv"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

var digests = map[string]func() hash.Hash{
	"MD5": md5.New, "SHA": sha1.New, "SHA1": sha1.New, "SHA224": sha256.New224, "SHA256": sha256.New,
	"SHA384": sha512.New384, "SHA512": sha512.New, "SHA512/224": sha512.New512_224, "SHA512/256": sha512.New512_256,
	"SHA3224": func() hash.Hash { return sha3.New224() }, "SHA3256": func() hash.Hash { return sha3.New256() },
	"SHA3384": func() hash.Hash { return sha3.New384() }, "SHA3512": func() hash.Hash { return sha3.New512() },
}

func fingerprintFunctions() []*fn.Function {
	return []*fn.Function{
		ofNulls("apoc.hashing.fingerprint(object :: ANY, excludedPropertyKeys! = [] :: LIST<STRING>) :: STRING",
			"An MD5 digest of a value that does not depend on ids.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				f := eagerFingerprinter(c, a[1])
				return graph.String(f.of(a[0])), f.err
			}),
		ofNulls("apoc.hashing.fingerprinting(object :: ANY, config = {} :: MAP) :: STRING",
			"A digest of the labels, types and properties that the config names.", func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				f, err := newFingerprinter(c, mapOr(a[1]))
				if err != nil {
					return graph.Null, err
				}
				return graph.String(f.of(a[0])), f.err
			}),
		looking(fn.Whole, "apoc.hashing.fingerprintGraph(propertyExcludes! = [] :: LIST<STRING>) :: STRING",
			"An MD5 digest of the whole graph that does not depend on ids.", fingerprintGraph),
	}
}

// fingerprinter feeds values to a digest in the order and form that APOC does, so that stored fingerprints stay valid.
type fingerprinter struct {
	c      *fn.Context
	config *graph.Map
	digest func() hash.Hash
	eager  bool // what the config does not mention counts too
	err    error
}

func eagerFingerprinter(c *fn.Context, excluded graph.Value) *fingerprinter {
	return &fingerprinter{c: c, config: params("mapDisallowList", excluded), digest: md5.New, eager: true}
}

func newFingerprinter(c *fn.Context, config *graph.Map) (*fingerprinter, error) {
	algorithm := textOption(config, "digestAlgorithm", "MD5")
	digest := digests[strings.ToUpper(strings.ReplaceAll(algorithm, "-", ""))]
	if digest == nil {
		return nil, &failure{"java.security.NoSuchAlgorithmException", algorithm + " MessageDigest not available"}
	}
	for _, pair := range [][4]string{
		{"node", "Map", "labels", "nodes"}, {"rel", "Map", "types", "rels"}, {"map", "List", "properties", "maps"},
		{"allNodes", "List", "properties", "all nodes"}, {"allRels", "List", "properties", "all rels"},
	} {
		names := func(which string) []string {
			v := option(config, pair[0]+which+pair[1])
			return append(texts(v), mapOr(v).Keys()...)
		}
		denied := names("Disallow")
		if slices.ContainsFunc(names("Allow"), func(name string) bool { return slices.Contains(denied, name) }) {
			return nil, failed("You can't set the same %s for allow and disallow lists for %s", pair[2], pair[3])
		}
	}
	strategy, err := choiceOption(config, "strategy", "LAZY", "EAGER")
	return &fingerprinter{c: c, config: config, digest: digest, eager: strategy == "EAGER"}, err
}

func (f *fingerprinter) sum(write func(hash.Hash)) string {
	h := f.digest()
	write(h)
	return fmt.Sprintf("%X", h.Sum(nil))
}

func (f *fingerprinter) of(v graph.Value) string { return f.sum(func(h hash.Hash) { f.write(h, v) }) }

func (f *fingerprinter) text(h hash.Hash, parts ...string) {
	for _, part := range parts {
		f.c.Work(8 + len(part))
		_, _ = io.WriteString(h, part) // a hash does not fail
	}
}

func (f *fingerprinter) write(h hash.Hash, v graph.Value) {
	switch v.Kind() {
	case graph.KindNull:
	case graph.KindNode:
		labels := nodeLabels(f.c, v)
		slices.Sort(labels)
		for _, label := range labels {
			if f.counts("node", label) {
				f.text(h, label)
			}
		}
		f.properties(h, v, "node", "allNodes", labels)
	case graph.KindRel:
		typ := relType(f.c, v)
		if start, end := relEnds(f.c, v); f.counts("rel", typ) {
			f.text(h, typ, f.of(start), f.of(end))
		}
		f.properties(h, v, "rel", "allRels", []string{typ})
	case graph.KindPath:
		f.write(h, graph.List(slices.Concat(v.AsPath().Nodes, v.AsPath().Rels)))
	case graph.KindList:
		for _, element := range v.AsList() {
			f.write(h, element)
		}
	case graph.KindBytes:
		for _, b := range v.AsBytes() {
			f.text(h, strconv.Itoa(int(int8(b))))
		}
	case graph.KindMap:
		allowed, denied := texts(option(f.config, "mapAllowList")), texts(option(f.config, "mapDisallowList"))
		for _, key := range sortedKeys(v.AsMap(), false) {
			if slices.Contains(allowed, key) || len(allowed) == 0 && !slices.Contains(denied, key) {
				f.text(h, key, f.of(option(v.AsMap(), key)))
			}
		}
	default:
		f.text(h, javaText(v))
	}
}

// counts tells whether a label of a "node" or the type of a "rel" is part of the fingerprint.
func (f *fingerprinter) counts(kind, name string) bool {
	return f.eager || !option(mapOption(f.config, kind+"AllowMap"), name).IsNull() ||
		!option(mapOption(f.config, kind+"DisallowMap"), name).IsNull()
}

func (f *fingerprinter) properties(h hash.Hash, entity graph.Value, kind, all string, names []string) {
	keys := func(which string) []string {
		found := texts(option(f.config, all+which+"List"))
		for _, name := range names {
			found = append(found, texts(option(mapOption(f.config, kind+which+"Map"), name))...)
		}
		return found
	}
	allowed, denied := keys("Allow"), append(keys("Disallow"), texts(option(f.config, "mapDisallowList"))...)
	if !f.eager && len(allowed)+len(denied) == 0 {
		return
	}
	properties, err := f.c.Properties(entity)
	f.err = cmp.Or(f.err, err)
	f.write(h, graph.MapOf(filteredMap(properties, func(key string, _ graph.Value) bool {
		return (len(allowed) == 0 || slices.Contains(allowed, key)) && !slices.Contains(denied, key)
	})))
}

// fingerprintGraph digests the nodes in the order of their fingerprints, each with its outgoing relationships.
func fingerprintGraph(v view, a []graph.Value) (graph.Value, error) {
	f, prints := eagerFingerprinter(v.of, a[0]), map[graph.NodeID]string{}
	var nodes []graph.NodeID
	err := v.eachRow("MATCH (n) RETURN n", nil, func(row []graph.Value) error {
		prints[row[0].NodeID()], nodes = f.of(row[0]), append(nodes, row[0].NodeID())
		return v.Keep(entityBytes)
	})
	if err != nil {
		return graph.Null, err
	}
	slices.SortFunc(nodes, func(x, y graph.NodeID) int {
		v.of.Work(4)
		return cmp.Or(strings.Compare(prints[x], prints[y]), cmp.Compare(x, y))
	})
	h := &hood{call: &v.call, ways: []way{{dir: graph.Outgoing}}}
	sum := f.sum(func(digest hash.Hash) {
		for i := 0; f.err == nil && i < len(nodes); i++ {
			var edges []edge
			edges, f.err = h.of(nodes[i])
			parts := make([]string, len(edges))
			for j, e := range edges {
				parts[j] = prints[e.node] + f.of(graph.RelRef(e.rel))
			}
			slices.Sort(parts)
			f.text(digest, prints[nodes[i]])
			f.text(digest, parts...)
		}
	})
	return graph.String(sum), f.err
}
