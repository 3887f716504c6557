package cypher

import (
	"cmp"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/internal/ddl"
	"graticule/graph"
	"graticule/graph/temporal"
)

func showIndexes(g exec.Graph, filter string, version int) ([]ShowColumn, [][]graph.Value) {
	owners := map[string]graph.Constraint{}
	for _, c := range g.Constraints() {
		owners[c.Name] = c
	}
	indexes := g.Indexes()
	slices.SortFunc(indexes, func(a, b graph.Index) int { return cmp.Compare(a.Name, b.Name) })
	var rows [][]graph.Value
	for _, d := range indexes {
		if filter != "" && filter != "ALL" && filter != string(d.Type) {
			continue
		}
		state := "ONLINE"
		switch {
		case d.Failure != "":
			state = "FAILED"
		case !d.Online:
			state = "POPULATING"
		}
		options, provider := d.Options, graph.String(indexProviders[d.Type][0])
		if v, ok := options.Get("indexProvider"); ok {
			config, _ := options.Get("indexConfig")
			provider, options = v, plainOptions(v, version)
			options.Put("indexConfig", config)
		} else {
			options = plainOptions(provider, version)
		}
		create := ddl.Index(d)
		if d.Constraint != "" {
			create = ddl.Constraint(owners[d.Constraint])
		}
		reads, last := g.IndexReads(d.ID), graph.Null
		if reads.Count > 0 {
			last = temporal.FromTime(reads.Last.UTC())
		}
		rows = append(rows, []graph.Value{
			graph.Int(int64(d.ID)), graph.String(d.Name), graph.String(state), graph.Float(d.Populated), graph.String(string(d.Type)), entityType(d.Relationship),
			stringsOrNull(d.Labels), stringsOrNull(slices.Concat(d.Properties, ddl.Filters(d))), provider, textOrNull(d.Constraint), last, graph.Int(reads.Count),
			temporal.FromTime(reads.Since.UTC()), graph.MapOf(options), graph.String(d.Failure), graph.String(create),
		})
	}
	return columns("id name state populationPercent type entityType labelsOrTypes properties indexProvider owningConstraint lastRead readCount | trackedSince options failureMessage createStatement"), rows
}

// plainOptions are the options of an index that was given none. Cypher 25 has no provider in them.
func plainOptions(provider graph.Value, version int) *graph.Map {
	m := graph.NewMap(2)
	m.Put("indexConfig", graph.MapOf(&graph.Map{}))
	if version < 25 {
		m.Put("indexProvider", provider)
	}
	return m
}

// showConstraints lists the constraints as the version of the language has them.
func showConstraints(g exec.Graph, filter string, version int) ([]ShowColumn, [][]graph.Value) {
	constraints := g.Constraints()
	slices.SortFunc(constraints, func(a, b graph.Constraint) int { return cmp.Compare(a.Name, b.Name) })
	var rows [][]graph.Value
	for _, d := range constraints {
		if !constraintWanted(d, strings.Fields(filter)) {
			continue
		}
		kind, options, create := string(d.Type), graph.Null, graph.Null
		if d.OwnedIndex != "" {
			options = graph.MapOf(plainOptions(graph.String(indexProviders[graph.IndexRange][0]), version))
		}
		if !d.Dependent {
			create = graph.String(ddl.Constraint(d))
		}
		row := []graph.Value{graph.Int(int64(d.ID)), graph.String(d.Name), graph.Null, entityType(d.Relationship), graph.Strings([]string{d.Label}), stringsOrNull(d.Properties)}
		if version >= 25 {
			if before, ok := strings.CutSuffix(kind, "UNIQUENESS"); ok {
				kind = cmp.Or(before, "NODE_") + "PROPERTY_UNIQUENESS"
			}
			row = append(row, textOrNull(d.EnforcedLabel), graph.String(classification(d)))
		}
		row[2] = graph.String(kind)
		rows = append(rows, append(row, textOrNull(d.OwnedIndex), textOrNull(d.PropertyType), options, create))
	}
	if version < 25 {
		return columns("id name type entityType labelsOrTypes properties ownedIndex propertyType | options createStatement"), rows
	}
	shown := columns("id name type entityType labelsOrTypes properties enforcedLabel classification ownedIndex propertyType | options createStatement")
	shown[7].Default = false
	return shown, rows
}

// classification tells how a constraint belongs to the graph type.
func classification(d graph.Constraint) string {
	switch d.Type {
	case graph.ConstraintUnique, graph.ConstraintRelUnique, graph.ConstraintNodeKey, graph.ConstraintRelKey:
		return "undesignated"
	}
	if d.Dependent {
		return "dependent"
	}
	return "independent"
}

// constraintWanted tells whether the words before CONSTRAINTS let a constraint through.
func constraintWanted(d graph.Constraint, words []string) bool {
	kind := string(d.Type)
	return !slices.ContainsFunc(words, func(w string) bool {
		switch w {
		case "ALL", "CONSTRAINTS":
			return false
		case "PROPERTY":
			return d.EnforcedLabel != ""
		case "NODE":
			return d.Relationship
		case "REL", "RELATIONSHIP":
			return !d.Relationship
		case "EXIST", "EXISTENCE":
			return !strings.HasSuffix(kind, "EXISTENCE")
		case "UNIQUE", "UNIQUENESS":
			return !strings.HasSuffix(kind, "UNIQUENESS")
		}
		return !strings.HasSuffix(kind, w)
	})
}
