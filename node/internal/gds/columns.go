package gds

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"graticule/analytics/projection"
	"graticule/graph"
)

// columnTypes lists the columns of each type. All others are of type INTEGER.
var columnTypes = map[string]string{
	"FLOAT": "score similarity totalCost modularity localClusteringCoefficient averageClusteringCoefficient density " +
		"heapPercentageMin heapPercentageMax averageDegree conductance totalWeight weight distanceFromCentroid silhouette " +
		"averageDistanceToCentroid averageSilhouette",
	"BOOLEAN": "didConverge exists isLicensed enabled running containsNegativeCycle isNegativeCycle",
	"STRING": "graphName database databaseLocation memoryUsage requiredMemory treeView nodeProperty relationshipType " +
		"relationshipProperty nodeQuery relationshipQuery gdsVersion key details name description signature type " +
		"username jobId taskName progress progressBar status elapsedTime transactionId server listenAddress " +
		"advertisedListenAddress fromGraphName nodeFilter relationshipFilter nodeLabel",
	"MAP": "configuration centralityDistribution communityDistribution componentDistribution similarityDistribution " +
		"degreeDistribution nodeProjection relationshipProjection schema schemaWithOrientation mapView deletedProperties " +
		"scalerStatistics",
	"LIST<INTEGER>":     "nodeIds intermediateCommunityIds",
	"LIST<FLOAT>":       "costs modularities embedding lossPerIteration scaledProperty",
	"LIST<LIST<FLOAT>>": "centroids",
	"LIST<STRING>":      "nodeLabels nodeProperties relationshipProperties versions",
	"PATH":              "path route",
	"ZONED DATETIME":    "creationTime modificationTime",
	"LOCAL TIME":        "timeStarted",
	"ANY":               "propertyValue value relationshipDistribution",
}

// typeOfColumn is columnTypes by column. Every start of a server declares thousands of them.
var typeOfColumn = func() map[string]string {
	types := map[string]string{}
	for typ, columns := range columnTypes {
		for name := range strings.FieldsSeq(columns) {
			types[name] = typ
		}
	}
	return types
}()

// declareColumns writes the outputs of a signature. name:TYPE overrides columnTypes.
func declareColumns(names string) string {
	out := strings.Fields(names)
	for i, name := range out {
		if strings.Contains(name, ":") {
			out[i] = strings.Replace(name, ":", " :: ", 1)
			continue
		}
		out[i] = name + " :: " + cmp.Or(typeOfColumn[name], "INTEGER")
	}
	return strings.Join(out, ", ")
}

// fields are the columns of a row or the entries of a map, in the types that value takes.
type fields map[string]any

// with adds other fields and returns f.
func (f fields) with(other fields) fields {
	maps.Copy(f, other)
	return f
}

func fieldsOf(m *graph.Map) fields {
	f := fields{}
	for i := range m.Len() {
		key, v := m.At(i)
		f[key] = v
	}
	return f
}

func value(x any) graph.Value {
	switch x := x.(type) {
	case nil:
		return graph.Null
	case graph.Value:
		return x
	case bool:
		return graph.Bool(x)
	case int:
		return graph.Int(int64(x))
	case int64:
		return graph.Int(x)
	case float64:
		return graph.Float(x)
	case string:
		return graph.String(x)
	case []string:
		return graph.Strings(x)
	case []int64:
		return projection.List(x)
	case []float64:
		return projection.List(x)
	case [][]float64:
		lists := make([]graph.Value, len(x))
		for i, list := range x {
			lists[i] = projection.List(list)
		}
		return graph.List(lists)
	case time.Duration:
		return graph.Int(x.Milliseconds())
	case time.Time:
		return graph.DateTimeOf(x.Unix(), int32(x.Nanosecond()), &graph.Zone{})
	case fields:
		m := graph.NewMap(len(x))
		for _, key := range slices.Sorted(maps.Keys(x)) {
			m.Put(key, value(x[key]))
		}
		return graph.MapOf(m)
	}
	panic(fmt.Sprintf("gds: no value for a %T", x))
}
