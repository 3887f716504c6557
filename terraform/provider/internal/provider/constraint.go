package provider

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
)

// constraintKinds gives, for each value of the type attribute, its Cypher and its suffix in SHOW CONSTRAINTS.
var constraintKinds = map[string]struct{ predicate, shown string }{
	"UNIQUE":   {"IS UNIQUE", "UNIQUENESS"},
	"KEY":      {"IS KEY", "_KEY"},
	"NOT_NULL": {"IS NOT NULL", "_PROPERTY_EXISTENCE"},
	"TYPE":     {"IS :: ", "_PROPERTY_TYPE"},
}

// Only the names that the server reports are accepted. A synonym would show as a change in every plan.
const (
	scalarType   = `(BOOLEAN|STRING|INTEGER|FLOAT|DATE|(LOCAL|ZONED) (DATE)?TIME|DURATION|POINT)`
	storableType = `(` + scalarType + `|LIST<` + scalarType + ` NOT NULL>)`
)

var propertyTypeSyntax = regexp.MustCompile(`^` + storableType + `( \| ` + storableType + `)*$`)

type constraint struct {
	schemaObject
	Type             string   `tfsdk:"type"`
	Label            *string  `tfsdk:"label"`
	RelationshipType *string  `tfsdk:"relationship_type"`
	Properties       []string `tfsdk:"properties"`
	PropertyType     *string  `tfsdk:"property_type"`
}

func (*constraint) schema() schema.Schema {
	return schema.Schema{Description: "A constraint. Any change replaces it.", Attributes: map[string]schema.Attribute{
		"database": immutableString("Database of the constraint."),
		"name":     immutableString("Name of the constraint."),
		"type":     immutableString("Kind of constraint.", stringvalidator.OneOf(slices.Sorted(maps.Keys(constraintKinds))...)),
		"label": optionalImmutableString("Label of the nodes.",
			stringvalidator.ExactlyOneOf(path.MatchRoot("relationship_type"))),
		"relationship_type": optionalImmutableString("Instead of label."),
		"properties":        immutableList("One property, or several for UNIQUE and KEY."),
		"property_type": optionalImmutableString("The required type, for TYPE.", stringvalidator.RegexMatches(
			propertyTypeSyntax, "must be written as in SHOW CONSTRAINTS, such as INTEGER | LIST<STRING NOT NULL>")),
	}}
}

func (x *constraint) create(ctx context.Context, c *client) error {
	if (x.Type == "TYPE") != (x.PropertyType != nil) {
		return errors.New(`property_type and type = "TYPE" go together`)
	}
	var pattern string
	if x.Label != nil {
		pattern = nodePattern(*x.Label)
	} else {
		pattern = relationshipPattern(*x.RelationshipType)
	}
	predicate := constraintKinds[x.Type].predicate
	if x.PropertyType != nil {
		predicate += *x.PropertyType
	}
	return c.exec(ctx, x.Database, nil, fmt.Sprintf("CREATE CONSTRAINT %s FOR %s REQUIRE (%s) %s",
		quote(x.Name), pattern, quoteAll(x.Properties, "e.", ", "), predicate))
}

func (x *constraint) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, x.Database, "SHOW CONSTRAINTS YIELD * WHERE name = $name", x.Name)
	if err != nil {
		return err
	}
	x.Type, x.Properties = r.text("type"), r.texts("properties")
	for name, kind := range constraintKinds {
		if strings.HasSuffix(r.text("type"), kind.shown) {
			x.Type = name
		}
	}
	target := strings.Join(r.texts("labelsOrTypes"), "|")
	x.Label, x.RelationshipType = &target, nil
	if r.text("entityType") != "NODE" {
		x.Label, x.RelationshipType = nil, &target
	}
	if x.PropertyType == nil || !slices.Equal(unionMembers(*x.PropertyType), unionMembers(r.text("propertyType"))) {
		x.PropertyType = optional[string](r, "propertyType")
	}
	return nil
}

func unionMembers(union string) []string {
	return slices.Compact(slices.Sorted(strings.SplitSeq(union, " | ")))
}

func (x *constraint) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, x.Database, nil, "DROP CONSTRAINT "+quote(x.Name)+" IF EXISTS")
}
