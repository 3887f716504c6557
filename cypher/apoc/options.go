package apoc

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"graticule/graph"
)

// optionType is what the value of an option must be. Its text is for errors.
type optionType string

const (
	flagType optionType = "a boolean"
	intType  optionType = "an integer"
	textType optionType = "a string"
	listType optionType = "a list"
	mapType  optionType = "a map"
	anyType  optionType = "any value"
)

// optionSpec is an entry of a config map that APOC reads.
type optionSpec struct {
	name string
	typ  optionType

	// An option with a note either is refused, for the values that refuses picks, or cannot change a result here.
	note    string
	refuses func(graph.Value) bool
}

// optionGroup lists options for the procedures and functions that its patterns name, without "apoc.".
type optionGroup struct {
	patterns string
	options  []optionSpec
}

func group(patterns string, options ...[]optionSpec) optionGroup {
	return optionGroup{patterns, slices.Concat(options...)}
}

func (t optionType) options(names string) []optionSpec { return t.refused(names, "", nil) }

func (t optionType) hints(names, note string) []optionSpec { return t.refused(names, note, nil) }

func (t optionType) refused(names, note string, values func(graph.Value) bool) (specs []optionSpec) {
	for name := range strings.FieldsSeq(names) {
		specs = append(specs, optionSpec{name, t, note, values})
	}
	return specs
}

func always(graph.Value) bool { return true }

const (
	serialNote  = "batches run one after another"
	everyRel    = "no relationship of an examined node is skipped"
	endsOfEdges = "edges refer to nodes by their ids in the same file"
)

// optionGroups holds every option that APOC core 5.26 reads. Like APOC, a call ignores other keys.
var optionGroups = []optionGroup{
	group("algo.aStarConfig", textType.options("weight x y pointPropName"), anyType.options("default")),
	group("coll.sortText", textType.options("locale")),
	group("convert.toTree paths.toJsonTree", flagType.options("sortPaths"), mapType.options("nodes rels")),
	group("cypher.runMany*", flagType.options("statistics")),
	group("export.*", flagType.options("stream streamStatements"), textType.options("compression"),
		intType.options("batchSize"),
		textType.refused("charset", "exports are UTF-8", func(v graph.Value) bool {
			return !strings.EqualFold(v.AsString(), "UTF-8") && !strings.EqualFold(v.AsString(), "UTF8")
		}),
		intType.hints("timeoutSeconds", "a stream has no producer thread to wait for; the transaction's timeout applies")),
	group("export.*.query", mapType.options("params")),
	group("export.cypher.query export.graphml.query", flagType.options("nodesOfRelationships")),
	group("export.csv.*", textType.options("delim arrayDelim"), anyType.options("quotes"),
		flagType.options("differentiateNulls useTypes bulkImport separateHeader")),
	group("export.csv.* export.graphml.*", flagType.hints("sampling", "the header is made from all entities"),
		mapType.refused("samplingConfig", "the header has all properties; only `sample` and `maxRels` are accepted",
			func(v graph.Value) bool {
				return slices.ContainsFunc(v.AsMap().Keys(), func(k string) bool { return k != "sample" && k != "maxRels" })
			})),
	group("export.cypher.*", textType.options("format cypherFormat"), mapType.options("useOptimizations"),
		flagType.options("separateFiles ifNotExists multipleRelationshipsWithType saveIndexNames"),
		intType.options("awaitForIndexes")),
	group("export.graphml.*", flagType.options("useTypes"), textType.options("format"), listType.options("caption")),
	group("export.graphml.* import.graphml", anyType.refused("source target", endsOfEdges, always)),
	group("export.json.*", textType.options("jsonFormat"),
		flagType.options("writeNodeProperties writeRelationshipProperties")),
	group("graph.*Document", flagType.options("write generateId skipValidation"), textType.options("idField labelField"),
		mapType.options("mappings relMapping")),
	group("hashing.fingerprinting", textType.options("digestAlgorithm strategy"),
		mapType.options("nodeAllowMap nodeDisallowMap relAllowMap relDisallowMap"),
		listType.options("mapAllowList mapDisallowList allNodesAllowList allNodesDisallowList"),
		listType.options("allRelsAllowList allRelsDisallowList")),
	group("import.* load.* util.*compress", textType.options("compression")),
	group("import.csv import.graphml import.json util.*compress", textType.options("charset")),
	group("import.csv import.graphml import.json", intType.options("batchSize")),
	group("import.csv", textType.options("delimiter arrayDelimiter quotationCharacter"), intType.options("skipLines"),
		flagType.options("stringIds ignoreDuplicateNodes ignoreBlankString ignoreEmptyCellArray")),
	group("import.graphml", flagType.options("readLabels storeNodeIds"), textType.options("defaultRelationshipType")),
	group("import.json", textType.options("importIdName"), flagType.options("cleanup"), intType.options("txBatchSize"),
		mapType.options("nodePropertyMappings relPropertyMappings nodePropFilter relPropFilter"),
		intType.hints("unwindBatchSize", "entities are created without UNWIND")),
	group("import.xml", flagType.options("connectCharacters filterLeadingWhitespace"),
		textType.options("delimiter label relType"), mapType.options("charactersForTag"),
		anyType.refused("createNextWordRelationships", "as in APOC, use `{relType: 'NEXT_WORD', label: 'XmlWord'}`", always)),
	group("load.* xml.parse", flagType.options("failOnError")),
	group("load.json*", listType.options("pathOptions")),
	group("load.xml", mapType.options("headers")),
	group("map.removeKey*", flagType.options("recursive")),
	group("meta.data meta.data.of meta.schema meta.*TypeProperties", intType.options("sample"),
		intType.hints("maxRels", everyRel)),
	group("meta.graph meta.graph.of meta.graphSample meta.subGraph", intType.hints("sample maxRels", "the result is exact")),
	group("meta.*.of", flagType.hints("addRelationshipsBetweenNodes", "as in APOC, a relationship always brings its nodes")),
	group("meta.subGraph meta.*TypeProperties",
		listType.options("labels includeLabels excludes excludeLabels rels includeRels excludeRels")),
	group("meta.nodes.count", listType.options("rels includeRels")),
	group("nodes.collapse", flagType.options("mergeRelsVirtual selfRel countMerge collapsedLabel")),
	group("nodes.collapse refactor.merge* refactor.deleteAndReconnect", anyType.options("properties"),
		flagType.options("singleElementAsArray")),
	group("nodes.cycles", intType.options("maxDepth"), listType.options("relTypes")),
	group("nodes.group", flagType.options("orphans selfRels"), intType.options("limitNodes limitRels relsPerNode"),
		mapType.options("filter"), listType.options("includeRels excludeRels")),
	group("nodes.link", flagType.options("avoidDuplicates")),
	group("path.expandConfig path.spanningTree path.subgraph*", intType.options("minLevel maxLevel limit"),
		textType.options("relationshipFilter labelFilter sequence"),
		flagType.options("bfs filterStartNode beginSequenceAtStart optional"),
		anyType.options("endNodes terminatorNodes allowlistNodes denylistNodes whitelistNodes blacklistNodes")),
	group("path.expandConfig", textType.options("uniqueness")),
	group("periodic.iterate periodic.truncate refactor.rename.type* refactor.rename.nodeProperty",
		intType.options("batchSize retries"), textType.options("batchMode"),
		flagType.hints("parallel", serialNote), intType.hints("concurrency", serialNote)),
	group("periodic.iterate periodic.truncate", flagType.options("iterateList"), intType.options("failedParams"),
		textType.hints("planner", "there is one planner")),
	group("periodic.iterate periodic.repeat", mapType.options("params")),
	group("periodic.truncate", flagType.options("dropSchema")),
	group("refactor.cloneSubgraph*", listType.options("standinNodes skipProperties"),
		flagType.refused("createNodesInNewTransactions", "copies are made in the caller's transaction", graph.Value.IsTrue)),
	group("refactor.deleteAndReconnect", textType.options("relationshipSelectionStrategy")),
	group("refactor.mergeNodes", flagType.options("mergeRels produceSelfRel preserveExistingSelfRels")),
	group("schema.nodes", listType.options("labels excludeLabels")),
	group("schema.relationships", listType.options("relationships excludeRelationships")),
	group("text.toCypher", listType.options("keepKeys skipKeys keepValues skipValues"),
		textType.options("node relationship start end")),
}

func (g optionGroup) covers(name string) bool {
	return slices.ContainsFunc(strings.Fields(g.patterns), func(pattern string) bool {
		matched, _ := path.Match("apoc."+pattern, name) // the patterns are well formed
		return matched
	})
}

// optionSpecs are the options of one procedure or function.
type optionSpecs []optionSpec

// optionsOf returns the options in an argument of a procedure or function: none unless it is the config map.
func optionsOf(name, argument string) (specs optionSpecs) {
	if argument != "config" && argument != "conf" {
		return nil
	}
	for _, g := range optionGroups {
		if g.covers(name) {
			specs = append(specs, g.options...)
		}
	}
	return specs
}

// check returns a config in which each option has its declared type and none is null, so that no reader of it falls
// back to a default because of how a value was written.
func (specs optionSpecs) check(config graph.Value) (graph.Value, error) {
	if len(specs) == 0 || config.Kind() != graph.KindMap || config.AsMap().Len() == 0 {
		return config, nil
	}
	out := graph.NewMap(config.AsMap().Len())
	for i := range config.AsMap().Len() {
		name, given := config.AsMap().At(i)
		at := slices.IndexFunc(specs, func(s optionSpec) bool { return s.name == name })
		if at < 0 || given.IsNull() {
			continue
		}
		v, ok := specs[at].typ.convert(given)
		if !ok {
			return graph.Null, illegal("`%s` must be %s, but is %.60s", name, specs[at].typ, javaText(given))
		}
		if refuses := specs[at].refuses; refuses != nil && refuses(v) {
			return graph.Null, illegal("`%s` is not supported as %.60s: %s", name, javaText(v), specs[at].note)
		}
		out.Put(name, v)
	}
	return graph.MapOf(out), nil
}

// convert is as lenient as APOC: it takes 'true' and 1 for a boolean, and '100' for an integer.
func (t optionType) convert(v graph.Value) (_ graph.Value, ok bool) {
	isText := v.Kind() == graph.KindString
	switch t {
	case flagType:
		if isText {
			return graph.Bool(!slices.Contains([]string{"", "false", "no", "0"}, strings.ToLower(v.AsString()))), true
		}
		if v.IsNumber() {
			return graph.Bool(whole(v.Number()) != 0), true
		}
		return v, v.Kind() == graph.KindBool
	case intType:
		if isText {
			f, err := strconv.ParseFloat(v.AsString(), 64)
			return graph.Int(whole(f)), err == nil
		}
		return v, v.IsNumber()
	case textType:
		return v, isText
	case listType:
		return listOf(v), isText || v.Kind() == graph.KindList
	case mapType:
		return v, v.Kind() == graph.KindMap
	}
	return v, true
}
