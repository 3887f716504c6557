package provider

import (
	"context"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
)

type composite struct {
	Name string `tfsdk:"name"`
}

func (*composite) schema() schema.Schema {
	return schema.Schema{
		Description: "A composite database. Its constituents are graticule_alias resources named NAME.CONSTITUENT.",
		Attributes:  map[string]schema.Attribute{"name": immutableString("Name of the composite database.", lowerCase)},
	}
}

func (d *composite) identify(id string) error {
	d.Name = strings.ToLower(id)
	return nil
}

func (d *composite) create(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"name": d.Name}, "CREATE COMPOSITE DATABASE $name WAIT")
}

func (d *composite) read(ctx context.Context, c *client) error {
	_, err := c.find(ctx, systemDatabase, "SHOW DATABASES YIELD name, type WHERE name = $name AND type = 'composite'", d.Name)
	return err
}

func (d *composite) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"name": d.Name}, "DROP COMPOSITE DATABASE $name IF EXISTS WAIT")
}
