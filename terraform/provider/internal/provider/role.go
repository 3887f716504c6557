package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
)

type role struct {
	Name string `tfsdk:"name"`
}

func (*role) schema() schema.Schema {
	return schema.Schema{
		Description: "A role. Its privileges are graticule_grant resources.",
		Attributes:  map[string]schema.Attribute{"name": immutableString("Name of the role.")},
	}
}

func (r *role) identify(id string) error {
	r.Name = id
	return nil
}

func (r *role) create(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"name": r.Name}, "CREATE ROLE $name")
}

func (r *role) read(ctx context.Context, c *client) error {
	_, err := c.find(ctx, systemDatabase, "SHOW ROLES YIELD role WHERE role = $name", r.Name)
	return err
}

func (r *role) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"name": r.Name}, "DROP ROLE $name IF EXISTS")
}
