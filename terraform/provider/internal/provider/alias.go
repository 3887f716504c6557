package provider

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

type alias struct {
	Name       string            `tfsdk:"name"`
	Database   string            `tfsdk:"database"`
	Properties map[string]string `tfsdk:"properties"`
}

func (*alias) schema() schema.Schema {
	return schema.Schema{Description: "Another name for a database.", Attributes: map[string]schema.Attribute{
		"name":       immutableString("Name of the alias.", lowerCase),
		"properties": mapOf(types.StringType, "Properties of the alias."),
		"database": schema.StringAttribute{
			Required: true, Description: "Its target, which can change in place.", Validators: []validator.String{lowerCase},
		},
	}}
}

func (a *alias) identify(id string) error {
	a.Name = strings.ToLower(id)
	return nil
}

func (a *alias) exec(ctx context.Context, c *client, statement string) error {
	return c.exec(ctx, systemDatabase, parameters{"name": a.Name, "target": a.Database, "properties": a.Properties}, statement)
}

func (a *alias) create(ctx context.Context, c *client) error {
	return a.exec(ctx, c, "CREATE ALIAS $name FOR DATABASE $target PROPERTIES $properties")
}

func (a *alias) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, systemDatabase, "SHOW ALIASES FOR DATABASE YIELD * WHERE name = $name", a.Name)
	if err != nil {
		return err
	}
	a.Database, a.Properties = r.text("database"), map[string]string{}
	for key, value := range r.nested("properties") {
		a.Properties[key] = fmt.Sprint(value)
	}
	return nil
}

//nolint:unused // called through updater[M], which the linter does not follow
func (a *alias) update(ctx context.Context, c *client, _ *alias) error {
	return a.exec(ctx, c, "ALTER ALIAS $name SET DATABASE TARGET $target PROPERTIES $properties")
}

func (a *alias) drop(ctx context.Context, c *client) error {
	return a.exec(ctx, c, "DROP ALIAS $name IF EXISTS FOR DATABASE")
}
