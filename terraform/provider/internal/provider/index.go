package provider

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-validators/listvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/int64planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// schemaObject identifies an index or a constraint.
type schemaObject struct {
	Database string `tfsdk:"database"`
	Name     string `tfsdk:"name"`
}

func (s *schemaObject) identify(id string) error {
	if s.Database, s.Name, _ = strings.Cut(id, ":"); s.Database == "" || s.Name == "" {
		return errors.New(`expected "DATABASE:NAME"`)
	}
	return nil
}

func nodePattern(labels ...string) string { return "(e:" + quoteAll(labels, "", "|") + ")" }

func relationshipPattern(names ...string) string { return "()-[e:" + quoteAll(names, "", "|") + "]-()" }

type index struct {
	schemaObject
	Type              string       `tfsdk:"type"`
	Labels            []string     `tfsdk:"labels"`
	RelationshipTypes []string     `tfsdk:"relationship_types"`
	Properties        []string     `tfsdk:"properties"`
	Analyzer          types.String `tfsdk:"analyzer"`
	Dimensions        *int64       `tfsdk:"dimensions"`
	Similarity        types.String `tfsdk:"similarity"`
}

func (*index) schema() schema.Schema {
	kind := optionalImmutableString("Kind of index.", stringvalidator.OneOf("RANGE", "TEXT", "POINT", "FULLTEXT", "VECTOR"))
	kind.Computed, kind.Default = true, stringdefault.StaticString("RANGE")
	analyzer := optionalImmutableString("Analyzer of a FULLTEXT index.")
	similarity := optionalImmutableString("Similarity function of a VECTOR index.", stringvalidator.OneOf("cosine", "euclidean"))
	analyzer.Computed, similarity.Computed = true, true // the server has defaults
	return schema.Schema{Description: "An index. Any change rebuilds it.", Attributes: map[string]schema.Attribute{
		"database": immutableString("Database of the index."),
		"name":     immutableString("Name of the index."),
		"type":     kind,
		"labels": optionalImmutableList("One label, or several for FULLTEXT.",
			listvalidator.ExactlyOneOf(path.MatchRoot("relationship_types"))),
		"relationship_types": optionalImmutableList("Instead of labels."),
		"properties":         immutableList("Indexed properties, in order."),
		"analyzer":           analyzer,
		"similarity":         similarity,
		"dimensions": schema.Int64Attribute{
			Optional: true, Description: "Dimensions of a VECTOR index.",
			PlanModifiers: []planmodifier.Int64{int64planmodifier.RequiresReplace()},
		},
	}}
}

func (x *index) create(ctx context.Context, c *client) error {
	pattern := nodePattern(x.Labels...)
	if x.Labels == nil {
		pattern = relationshipPattern(x.RelationshipTypes...)
	}
	on := "(" + quoteAll(x.Properties, "e.", ", ") + ")"
	if x.Type == "FULLTEXT" {
		on = "EACH [" + quoteAll(x.Properties, "e.", ", ") + "]"
	}
	settings := parameters{}
	if analyzer := x.Analyzer.ValueString(); analyzer != "" {
		settings["fulltext.analyzer"] = analyzer
	}
	if similarity := x.Similarity.ValueString(); similarity != "" {
		settings["vector.similarity_function"] = similarity
	}
	if x.Dimensions != nil {
		settings["vector.dimensions"] = *x.Dimensions
	}
	statement := fmt.Sprintf("CREATE %s INDEX %s FOR %s ON %s OPTIONS {indexConfig: $settings}", x.Type, quote(x.Name), pattern, on)
	if err := c.exec(ctx, x.Database, parameters{"settings": settings}, statement); err != nil {
		return err
	}
	return x.read(ctx, c)
}

func (x *index) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, x.Database, "SHOW INDEXES YIELD * WHERE name = $name", x.Name)
	if err != nil {
		return err
	}
	x.Type, x.Properties = r.text("type"), r.texts("properties")
	x.Labels, x.RelationshipTypes = r.texts("labelsOrTypes"), nil
	if r.text("entityType") != "NODE" {
		x.Labels, x.RelationshipTypes = nil, x.Labels
	}
	settings := r.nested("options").nested("indexConfig")
	x.Analyzer = types.StringPointerValue(optional[string](settings, "fulltext.analyzer"))
	x.Dimensions, x.Similarity = optional[int64](settings, "vector.dimensions"), types.StringNull()
	if similarity := settings.text("vector.similarity_function"); similarity != "" {
		x.Similarity = types.StringValue(strings.ToLower(similarity))
	}
	return nil
}

func (x *index) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, x.Database, nil, "DROP INDEX "+quote(x.Name)+" IF EXISTS")
}
