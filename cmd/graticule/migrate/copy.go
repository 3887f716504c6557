package migrate

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/cmd/graticule/internal/seed"
	"graticule/graph"
	"graticule/graphstore"
)

// copier writes the rows of the source into a store.
type copier struct {
	builder  *graphstore.Builder
	ids      *seed.IDMap
	progress *seed.Progress
	received hasher

	labels     []graph.LabelID
	properties []graph.Property
}

func (c *copier) step(name string, total int64) {
	c.progress.Step(name, func(rows int64) float64 { return float64(rows) / float64(total) })
}

func (c *copier) copyAll(ctx context.Context, src *source, size state) error {
	return src.read(ctx, func(tx neo4j.ExplicitTransaction) error {
		c.step("copying nodes", size.nodes)
		if err := stream(ctx, tx, nodeQuery, c.node); err != nil {
			return fmt.Errorf("copy nodes: %w", err)
		}
		c.step("copying relationships", size.relationships)
		if err := stream(ctx, tx, relationshipQuery, c.relationship); err != nil {
			return fmt.Errorf("copy relationships: %w", err)
		}
		return nil
	})
}

func idKey(id any) string {
	n, _ := id.(int64)
	return strconv.FormatInt(n, 10)
}

func (c *copier) node(row []any) error {
	c.progress.Add(1)
	labels, _ := row[1].([]any)
	c.labels = c.labels[:0]
	for _, label := range labels {
		name, _ := label.(string)
		c.labels = append(c.labels, c.builder.Label(name))
		c.received.part(name, graph.Null)
	}
	if err := c.convert(row[2]); err != nil {
		return fmt.Errorf("node %v: %w", row[0], err)
	}
	id, err := c.builder.Node(c.labels, c.properties)
	if err != nil {
		return err
	}
	c.received.node(id)
	return c.ids.Add(idKey(row[0]), id)
}

func (c *copier) relationship(row []any) error {
	c.progress.Add(1)
	start, hasStart, err1 := c.ids.Get(idKey(row[0]))
	end, hasEnd, err2 := c.ids.Get(idKey(row[1]))
	if !hasStart || !hasEnd { // the node is newer than the copy of the nodes, which complete reports
		return cmp.Or(err1, err2)
	}
	name, _ := row[2].(string)
	if err := c.convert(row[3]); err != nil {
		return fmt.Errorf("relationship %s from node %v to node %v: %w", name, row[0], row[1], err)
	}
	c.received.relationship(name, start, end)
	return c.builder.Relationship(c.builder.Type(name), start, end, c.properties)
}

func (c *copier) convert(properties any) error {
	c.properties = c.properties[:0]
	m, _ := properties.(map[string]any)
	for name, x := range m {
		v, err := valueOf(x)
		if err != nil {
			return fmt.Errorf("property %q: %w", name, err)
		}
		c.properties = append(c.properties, graph.Property{Key: c.builder.Key(name), Value: v})
		c.received.part(name, v)
	}
	return nil
}

// complete checks that what was received is one whole state of the source.
func (c *copier) complete(before, after state) error {
	got := c.received.digest
	if before == after && got.nodes == after.nodes && got.relationships == after.relationships {
		return nil
	}
	return fmt.Errorf("the source changed during the copy: %d nodes and %d relationships were copied, and it now counts %d and %d",
		got.nodes, got.relationships, after.nodes, after.relationships)
}

// finish verifies the store, adds the schema and writes the file.
func (c *copier) finish(ctx context.Context, s *seed.Seed, schema []string) (statement string, err error) {
	want := c.received.digest
	c.step("verifying", want.nodes+want.relationships)
	store, err := s.Open()
	if err != nil {
		return "", err
	}
	got, err := digestOf(ctx, store, c.progress.Add)
	if err != nil {
		return "", fmt.Errorf("verify the copy: %w", err)
	}
	if got != want {
		return "", fmt.Errorf("the copy has %s, but the source sent %s", got, want)
	}
	c.progress.Step("creating indexes and constraints", nil)
	if err := seed.ApplySchema(ctx, store, schema); err != nil {
		return "", err
	}
	c.progress.Step("writing the backup", nil)
	return s.Write()
}
