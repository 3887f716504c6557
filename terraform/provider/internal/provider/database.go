package provider

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-validators/int64validator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/int64default"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

var errProtected = errors.New("deletion_protection is on: set it to false and apply before destroying or renaming the database")

type database struct {
	Name                 string           `tfsdk:"name"`
	Primaries            int64            `tfsdk:"primaries"`
	Secondaries          int64            `tfsdk:"secondaries"`
	Survive              *string          `tfsdk:"survive"`
	AllowedRegions       []string         `tfsdk:"allowed_regions"`
	SecondariesPerRegion map[string]int64 `tfsdk:"secondaries_per_region"`
	ReadOnly             bool             `tfsdk:"read_only"`
	Enrichment           *string          `tfsdk:"tx_log_enrichment"`
	SeedURI              *string          `tfsdk:"seed_uri"`
	Protected            bool             `tfsdk:"deletion_protection"`
}

func (*database) schema() schema.Schema {
	return schema.Schema{Description: "A database and its topology.", Attributes: map[string]schema.Attribute{
		"name": immutableString("Name of the database.", lowerCase),
		"primaries": schema.Int64Attribute{
			Required: true, Description: "Replicas that vote.", Validators: []validator.Int64{int64validator.Between(1, 11)},
		},
		"secondaries": schema.Int64Attribute{
			Optional: true, Computed: true, Default: int64default.StaticInt64(0), Description: "Read-only replicas.",
			Validators: []validator.Int64{int64validator.Between(0, 20)},
		},
		"survive": schema.StringAttribute{
			Optional: true, Description: "The failure that must leave a quorum.",
			Validators: []validator.String{stringvalidator.OneOf("server", "zone", "region")},
		},
		"allowed_regions":        stringSet("The only regions that may store a replica; empty allows all."),
		"secondaries_per_region": mapOf(types.Int64Type, "Where the secondaries are. Must add up to secondaries."),
		"read_only":              boolWithDefault("Whether writes are refused.", false),
		"deletion_protection":    boolWithDefault("Whether a plan that drops the database fails.", true),
		"tx_log_enrichment": schema.StringAttribute{
			Optional: true, Description: "The mode of change data capture. Without it, a mode that is set by hand stays.",
			Validators: []validator.String{stringvalidator.OneOf("OFF", "DIFF", "FULL")},
		},
		"seed_uri": schema.StringAttribute{
			Optional: true, Sensitive: true, Description: "A backup to start from. Used only at creation.",
		},
	}}
}

// checkPlan refuses at plan time. During the apply, the database's constraints and grants would already be gone.
func (d *database) checkPlan(ctx context.Context, req resource.ModifyPlanRequest) diag.Diagnostics {
	if req.State.Raw.IsNull() {
		return nil
	}
	diags := req.State.Get(ctx, d)
	var name types.String
	if !req.Plan.Raw.IsNull() {
		diags.Append(req.Plan.GetAttribute(ctx, path.Root("name"), &name)...)
	}
	if d.Protected && name.ValueString() != d.Name {
		diags.AddError("Database "+d.Name+" is protected", errProtected.Error())
	}
	return diags
}

func (d *database) identify(id string) error {
	d.Name, d.Protected = strings.ToLower(id), true
	return nil
}

func (d *database) topology() string {
	return fmt.Sprintf("TOPOLOGY %d PRIMARIES %d SECONDARIES", d.Primaries, d.Secondaries)
}

// placement returns the options that are set.
func (d *database) placement() parameters {
	options := parameters{}
	if d.Survive != nil {
		options["survive"] = *d.Survive
	}
	if len(d.AllowedRegions) > 0 {
		options["allowedRegions"] = d.AllowedRegions
	}
	if len(d.SecondariesPerRegion) > 0 {
		options["secondariesPerRegion"] = d.SecondariesPerRegion
	}
	return options
}

func (d *database) create(ctx context.Context, c *client) error {
	options := d.placement()
	if d.Enrichment != nil {
		options["txLogEnrichment"] = *d.Enrichment
	}
	if d.SeedURI != nil {
		options["seedURI"] = *d.SeedURI
	}
	statements := []string{"CREATE DATABASE $name " + d.topology() + " OPTIONS $options"}
	if d.ReadOnly {
		statements = append(statements, "ALTER DATABASE $name SET ACCESS READ ONLY")
	}
	statements[len(statements)-1] += " WAIT"
	return c.exec(ctx, systemDatabase, parameters{"name": d.Name, "options": options}, statements...)
}

func (d *database) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, systemDatabase, "SHOW DATABASES YIELD * WHERE name = $name AND type <> 'composite'", d.Name)
	if err != nil {
		return err
	}
	d.Primaries, d.Secondaries = r.integer("requestedPrimariesCount"), r.integer("requestedSecondariesCount")
	d.ReadOnly = r.text("access") == "read-only"
	options := r.nested("options")
	d.Survive, d.AllowedRegions = optional[string](options, "survive"), options.texts("allowedRegions")
	if d.Enrichment != nil { // turning capture off voids all cursors, so only an explicit OFF does
		d.Enrichment = optional[string](options, "txLogEnrichment")
	}
	d.SecondariesPerRegion = map[string]int64{}
	perRegion := options.nested("secondariesPerRegion")
	for region := range perRegion {
		d.SecondariesPerRegion[region] = perRegion.integer(region)
	}
	return nil
}

//nolint:unused // called through updater[M], which the linter does not follow
func (d *database) update(ctx context.Context, c *client, old *database) error {
	var statements, changes []string
	params, before := d.placement(), old.placement()
	for option := range before {
		if params[option] == nil {
			statements = append(statements, "ALTER DATABASE $name REMOVE OPTION "+option)
		}
	}
	if d.topology() != old.topology() || !reflect.DeepEqual(params, before) {
		changes = append(changes, "SET "+d.topology())
		for option := range params {
			changes = append(changes, "SET OPTION "+option+" $"+option)
		}
	}
	if d.Enrichment != nil && !reflect.DeepEqual(d.Enrichment, old.Enrichment) {
		changes, params["enrichment"] = append(changes, "SET OPTION txLogEnrichment $enrichment"), *d.Enrichment
	}
	if d.ReadOnly && !old.ReadOnly {
		changes = append(changes, "SET ACCESS READ ONLY")
	} else if !d.ReadOnly && old.ReadOnly {
		changes = append(changes, "SET ACCESS READ WRITE")
	}
	if len(changes) == 0 {
		return nil
	}
	params["name"] = d.Name
	return c.exec(ctx, systemDatabase, params, append(statements, "ALTER DATABASE $name "+strings.Join(changes, " ")+" WAIT")...)
}

func (d *database) drop(ctx context.Context, c *client) error {
	if d.Protected {
		return errProtected
	}
	return c.exec(ctx, systemDatabase, parameters{"name": d.Name}, "DROP DATABASE $name IF EXISTS WAIT")
}
