package provider

import (
	"cmp"
	"context"
	"os"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

type graticule struct{}

// New returns the provider.
func New() provider.Provider { return graticule{} }

func (graticule) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName = "graticule"
}

func (graticule) Schema(_ context.Context, _ provider.SchemaRequest, resp *provider.SchemaResponse) {
	resp.Schema.Attributes = map[string]schema.Attribute{
		"uri":            schema.StringAttribute{Optional: true, Description: "Driver URI. Defaults to NEO4J_URI."},
		"username":       schema.StringAttribute{Optional: true, Description: "Defaults to NEO4J_USERNAME, or neo4j."},
		"password":       schema.StringAttribute{Optional: true, Sensitive: true, Description: "Defaults to NEO4J_PASSWORD."},
		"token":          schema.StringAttribute{Optional: true, Sensitive: true, Description: "OIDC token. Defaults to NEO4J_TOKEN."},
		"token_file":     schema.StringAttribute{Optional: true, Description: "File with the token, read again when it has expired."},
		"ca_certificate": schema.StringAttribute{Optional: true, Description: "PEM authority to trust for neo4j+s://."},
	}
}

func (graticule) Configure(ctx context.Context, req provider.ConfigureRequest, resp *provider.ConfigureResponse) {
	if !req.Config.Raw.IsFullyKnown() {
		return // the cluster is part of the same plan; Terraform configures the provider again to apply it
	}
	var settings struct {
		URI       types.String `tfsdk:"uri"`
		Username  types.String `tfsdk:"username"`
		Password  types.String `tfsdk:"password"`
		Token     types.String `tfsdk:"token"`
		TokenFile types.String `tfsdk:"token_file"`
		CA        types.String `tfsdk:"ca_certificate"`
	}
	if resp.Diagnostics.Append(req.Config.Get(ctx, &settings)...); resp.Diagnostics.HasError() {
		return
	}
	login, err := credentials{
		username: settings.Username.ValueString(), password: settings.Password.ValueString(),
		token: settings.Token.ValueString(), tokenFile: settings.TokenFile.ValueString(),
	}.manager()
	var c *client
	if err == nil {
		c, err = newClient(cmp.Or(settings.URI.ValueString(), os.Getenv("NEO4J_URI")), login, settings.CA.ValueString())
	}
	if err != nil {
		resp.Diagnostics.AddError("Invalid provider configuration", err.Error())
		return
	}
	resp.ResourceData, resp.DataSourceData = c, c
}

func (graticule) Resources(context.Context) []func() resource.Resource {
	return []func() resource.Resource{
		newResource[database]("database"), newResource[composite]("composite_database"), newResource[alias]("alias"),
		newResource[systemArchive]("system_archive"),
		newResource[user]("user"), newResource[role]("role"), newResource[grant]("grant"),
		newResource[index]("index"), newResource[constraint]("constraint"),
	}
}

func (graticule) DataSources(context.Context) []func() datasource.DataSource {
	return []func() datasource.DataSource{newServers, newDatabases}
}
