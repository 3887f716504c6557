package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

var stringList = types.ListType{ElemType: types.StringType}

func newServers() datasource.DataSource {
	return &listing{
		name: "servers",
		statement: `SHOW SERVERS YIELD * RETURN serverId AS id, name, address, region, zone, state, health,
			modeConstraint AS mode_constraint, tags, hosting ORDER BY name`,
		columns: map[string]attr.Type{
			"id": types.StringType, "name": types.StringType, "address": types.StringType,
			"region": types.StringType, "zone": types.StringType, "state": types.StringType, "health": types.StringType,
			"mode_constraint": types.StringType, "tags": stringList, "hosting": stringList,
		},
	}
}

func newDatabases() datasource.DataSource {
	return &listing{
		name: "databases",
		statement: `SHOW DATABASES YIELD * RETURN name, type, aliases, constituents, access, requestedStatus AS status,
			requestedPrimariesCount AS primaries, requestedSecondariesCount AS secondaries,
			collect(address) AS addresses ORDER BY name`,
		columns: map[string]attr.Type{
			"name": types.StringType, "aliases": stringList, "access": types.StringType, "status": types.StringType,
			"primaries": types.Int64Type, "secondaries": types.Int64Type, "addresses": stringList,
			"type": types.StringType, "constituents": stringList,
		},
	}
}

// listing is a data source whose only attribute, of the same name, holds the rows of a statement.
type listing struct {
	name, statement string
	columns         map[string]attr.Type
	client          *client
}

func (l *listing) Metadata(_ context.Context, req datasource.MetadataRequest, resp *datasource.MetadataResponse) {
	resp.TypeName = req.ProviderTypeName + "_" + l.name
}

func (l *listing) Schema(_ context.Context, _ datasource.SchemaRequest, resp *datasource.SchemaResponse) {
	resp.Schema.Attributes = map[string]schema.Attribute{l.name: schema.ListAttribute{
		Computed: true, ElementType: types.ObjectType{AttrTypes: l.columns}, Description: "All " + l.name + ", by name.",
	}}
}

func (l *listing) Configure(_ context.Context, req datasource.ConfigureRequest, _ *datasource.ConfigureResponse) {
	l.client, _ = req.ProviderData.(*client)
}

func (l *listing) Read(ctx context.Context, _ datasource.ReadRequest, resp *datasource.ReadResponse) {
	rows, err := l.client.query(ctx, systemDatabase, nil, l.statement)
	if err != nil {
		resp.Diagnostics.AddError("Cannot list the "+l.name, err.Error())
		return
	}
	objects := make([]types.Object, len(rows))
	for i, r := range rows {
		values := map[string]attr.Value{}
		for name, kind := range l.columns {
			switch {
			case kind.Equal(stringList):
				list, diags := types.ListValueFrom(ctx, types.StringType, r.texts(name))
				resp.Diagnostics.Append(diags...)
				values[name] = list
			case kind.Equal(types.Int64Type):
				values[name] = types.Int64Value(r.integer(name))
			default:
				values[name] = types.StringValue(r.text(name))
			}
		}
		objects[i] = types.ObjectValueMust(l.columns, values)
	}
	resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root(l.name), objects)...)
}
