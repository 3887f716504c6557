package gds

import (
	"slices"
	"strings"

	"graticule/cypher/fn"
	"graticule/graph"
)

// GDS still answers to names from before version 2.5, without listing them.

// formerTiers lists the procedures that had "alpha." or "beta." in their names, by how their names begin now.
var formerTiers = map[string]string{
	"alpha": "closeness.harmonic. conductance. graph.nodeLabel. graph.sample.rwr kSpanningTree. knn.filtered. modularity. " +
		"nodeSimilarity.filtered. scaleProperties. scc. triangles",
	"beta": "closeness.stream closeness.stats closeness.mutate closeness.write collapsePath. graph.generate " +
		"graph.relationships.stream graph.relationships.toUndirected k1coloring. kmeans. leiden. listProgress model. " +
		"modularityOptimization. node2vec. pipeline. spanningTree.",
}

// renamed gives the present name of other old ones.
var renamed = map[string]string{
	"gds.graph.streamNodeProperty":           "gds.graph.nodeProperty.stream",
	"gds.graph.streamNodeProperties":         "gds.graph.nodeProperties.stream",
	"gds.graph.streamRelationshipProperty":   "gds.graph.relationshipProperty.stream",
	"gds.graph.streamRelationshipProperties": "gds.graph.relationshipProperties.stream",
	"gds.graph.writeNodeProperties":          "gds.graph.nodeProperties.write",
	"gds.graph.writeRelationship":            "gds.graph.relationship.write",
	"gds.graph.removeNodeProperties":         "gds.graph.nodeProperties.drop",
	"gds.graph.deleteRelationships":          "gds.graph.relationships.drop",
	"gds.beta.graph.project.subgraph":        filterProcedure,
	alphaProjectFunction:                     projectFunction,
}

// presentName returns the name under which a procedure or function is listed.
func presentName(name string) string {
	if now, ok := renamed[name]; ok {
		return now
	}
	tier, rest, _ := strings.Cut(strings.TrimPrefix(name, "gds."), ".")
	for prefix := range strings.FieldsSeq(formerTiers[tier]) {
		if strings.HasPrefix(rest, prefix) {
			return "gds." + rest
		}
	}
	return name
}

const oldModelColumns = "modelInfo:MAP trainConfig:MAP graphSchema:MAP loaded:BOOLEAN stored:BOOLEAN creationTime shared:BOOLEAN"

// oldForms has the columns of old procedures that had others, and the property that they wrote by default.
var oldForms = map[string]struct{ columns, writeProperty string }{
	"gds.beta.model.list":                 {columns: oldModelColumns},
	"gds.beta.model.drop":                 {columns: oldModelColumns},
	"gds.alpha.closeness.harmonic.stream": {columns: "nodeId centrality:FLOAT"},
	"gds.beta.closeness.mutate": {
		columns: "nodePropertiesWritten mutateProperty:STRING centralityDistribution mutateMillis " + timingColumns,
	},
	"gds.beta.closeness.write": {
		columns: "nodePropertiesWritten writeProperty:STRING centralityDistribution writeMillis " + timingColumns,
	},
	"gds.alpha.closeness.harmonic.write": {
		"nodes writeProperty:STRING writeMillis computeMillis preProcessingMillis centralityDistribution", "centrality",
	},
	"gds.alpha.scc.write": {
		"preProcessingMillis computeMillis writeMillis postProcessingMillis nodes communityCount setCount minSetSize " +
			"maxSetSize p1 p5 p10 p25 p50 p75 p90 p95 p99 p100 writeProperty:STRING", "componentId",
	},
}

// addOldColumns derives those of oldForms from the summary of an algorithm.
func addOldColumns(row fields, property string) {
	row.with(fields{"nodes": row["nodeCount"], "writeProperty": property, "mutateProperty": property})
	if sizes, ok := row["componentDistribution"].(fields); ok {
		row.with(sizes).with(fields{
			"setCount": row["componentCount"], "minSetSize": sizes["min"], "maxSetSize": sizes["max"], "p100": sizes["max"],
		})
	}
}

// deprecated returns the procedures under their old names.
func deprecated(all []procedure) (out []procedure) {
	oldNames := map[string][]string{}
	for old := range renamed {
		oldNames[presentName(old)] = append(oldNames[presentName(old)], old)
	}
	for _, p := range all {
		tiers := []string{"gds.alpha" + p.name[len("gds"):], "gds.beta" + p.name[len("gds"):]}
		for _, old := range append(tiers, oldNames[p.name]...) {
			if presentName(old) != p.name || old == alphaProjectFunction {
				continue
			}
			alias, form := p, oldForms[old]
			if alias.alias = old; form.columns != "" {
				alias.columns = form.columns
			}
			if form.writeProperty != "" {
				alias.run = func(c *call) error {
					if cfg := newConfig(c.args[1]); cfg.err == nil && !cfg.has("writeProperty") {
						c.args[1] = value(fieldsOf(cfg.given).with(fields{"writeProperty": form.writeProperty}))
					}
					return p.run(c)
				}
			}
			out = append(out, alias)
		}
	}
	return out
}

const alphaProjectFunction = "gds.alpha.graph.project"

func (s *Service) alphaProject() *fn.Function {
	f := reading(function(alphaProjectFunction+"(graphName :: STRING, sourceNode :: ANY, targetNode = null :: ANY, "+
		"nodesConfig = null :: ANY, relationshipConfig = null :: ANY, configuration = null :: ANY) :: MAP",
		"Deprecated: use "+projectFunction+".", nil))
	f.Fold = func(c *fn.Context) fn.Folder { return alphaProjection{&rowProjection{service: s, context: c}} }
	return f
}

// alphaProjection takes the data of nodes and of the relationship in two maps.
type alphaProjection struct{ *rowProjection }

// Add implements fn.Folder.
func (p alphaProjection) Add(given []graph.Value) error {
	var args [6]graph.Value
	copy(args[:], given)
	data := graph.NewMap(6)
	for _, v := range args[3:5] {
		if v.Kind() != graph.KindMap && !v.IsNull() {
			return p.rowProjection.Add([]graph.Value{args[0], args[1], args[2], v, args[5]}) // which refuses it
		}
		for i := 0; !v.IsNull() && i < v.AsMap().Len(); i++ {
			key, x := v.AsMap().At(i)
			if key == "properties" {
				key = "relationshipProperties"
			}
			data.Put(key, x)
		}
	}
	return p.rowProjection.Add(slices.Concat(args[:3], []graph.Value{graph.MapOf(data), args[5]}))
}
