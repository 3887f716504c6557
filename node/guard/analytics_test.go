package guard

import (
	"context"
	"errors"
	"strings"
	"testing"

	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/node/internal/gds"
)

const (
	projectedProperty = "{id: {defaultValue: -1}}"
	projectedContent  = `;CALL gds.graph.nodeProperty.stream('g', 'id') YIELD nodeId, propertyValue RETURN *
		;CALL gds.graph.relationshipProperty.stream('g', 'id')
		;CALL gds.wcc.stats('g') YIELD componentCount RETURN *`
)

// projections are scripts that make the graph g in each way there is, and read all of it.
var projections = []string{
	"CALL gds.graph.project('g', '*', '*', {nodeProperties: " + projectedProperty + ", relationshipProperties: " +
		projectedProperty + "}) YIELD nodeCount, relationshipCount RETURN *" + projectedContent,
	"CALL gds.graph.project('g', ['A', 'B'], {R: {orientation: 'UNDIRECTED', aggregation: 'MAX'}, S: {orientation: 'REVERSE'}}, " +
		"{nodeProperties: " + projectedProperty + ", relationshipProperties: " + projectedProperty +
		"}) YIELD nodeCount, relationshipCount RETURN *" + projectedContent,
	`MATCH (a) OPTIONAL MATCH (a)-[e]->(b) WITH gds.graph.project('g', a, b, {
		sourceNodeProperties: {id: coalesce(a.id, -1)}, targetNodeProperties: {id: coalesce(b.id, -1)},
		relationshipProperties: {id: coalesce(e.id, -1)}}) AS g RETURN g.nodeCount, g.relationshipCount` + projectedContent,
	`CALL gds.graph.project.cypher('g', 'MATCH (e) RETURN id(e) AS id',
		'MATCH (a)-[e]->(b) RETURN id(a) AS source, id(b) AS target') YIELD nodeCount, relationshipCount RETURN *
		;CALL gds.graph.relationships.stream('g')`,
	"CALL gds.graph.project.estimate('*', '*') YIELD nodeCount, relationshipCount RETURN *",
}

// answer returns the rows of a statement or of a script. A projection may be refused for what the user does not see,
// and then the refusal is its answer.
func answer(d *cyphertest.Database, as *Rights, script string) (rows []string, _ error) {
	if !strings.Contains(script, "gds.graph.project") {
		return run(d, as, script)
	}
	for statement := range strings.SplitSeq(script, ";") {
		more, err := run(d, as, statement)
		if rows = append(rows, more...); err != nil {
			rows = append(rows, refused+err.Error())
			break
		}
	}
	_, err := run(d, as, "CALL gds.graph.drop('g', false) YIELD graphName RETURN *")
	return rows, err
}

const refused = "refused: "

func openWithGDS(t testing.TB, statements ...string) *cyphertest.Database {
	t.Helper()
	service := gds.New(gds.Config{Cluster: alone{}, Session: func(any) gds.Session { return alone{} }})
	procedures := exec.Procedures{}
	for _, p := range service.Procedures() {
		procedures[strings.ToLower(p.Name)] = p
	}
	d, err := cyphertest.New(procedures)
	if err != nil {
		t.Fatal(err)
	}
	d.Engine.AddFunctions(service.Functions())
	return load(t, d, statements...)
}

// alone is the cluster and the session of a single server.
type alone struct{}

func (alone) Self() string                        { return "a" }
func (alone) Peers() []string                     { return nil }
func (alone) Name(server string) string           { return server }
func (alone) Caller() gds.Caller                  { return gds.Caller{Database: "g", User: "u"} }
func (alone) Statement() (string, string)         { return "", "" }
func (alone) Track(*gds.Job) (func(error), error) { return func(error) {}, nil }
func (alone) Commits() uint64                     { return 0 }
func (alone) AwaitReplicas(context.Context)       {}
func (alone) Runner() gds.Runner                  { return nil }
func (alone) Call(context.Context, string, gds.Request) (gds.Reply, error) {
	return gds.Reply{}, errors.New("there is no other server")
}
