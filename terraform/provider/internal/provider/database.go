package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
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

var errProtected = errors.New("deletion_protection is on: set it to false and apply before destroying, renaming or replacing the database")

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
	SeedUntil            *string          `tfsdk:"seed_restore_until"`
	Protected            bool             `tfsdk:"deletion_protection"`
	archive
	standby

	notes []string
}

func (*database) schema() schema.Schema {
	attributes := map[string]schema.Attribute{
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
			Optional: true, Sensitive: true, Description: "A backup or an archive to start from. Used only at creation.",
		},
		"seed_restore_until": schema.StringAttribute{
			Optional: true, Description: "The time (RFC 3339) or transaction id before which the restore of an archive stops.",
			Validators: []validator.String{stringvalidator.AlsoRequires(path.MatchRoot("seed_uri"))},
		},
	}
	maps.Copy(attributes, archiveAttributes())
	maps.Copy(attributes, standbyAttributes())
	return schema.Schema{Description: "A database and its topology.", Attributes: attributes}
}

func (d *database) warnings() []string { return d.notes }

// checkPlan refuses at plan time. During the apply, the database's constraints and grants would already be gone.
func (d *database) checkPlan(ctx context.Context, req resource.ModifyPlanRequest) diag.Diagnostics {
	var diags diag.Diagnostics
	planned := func(attribute string) (value types.String) {
		if !req.Plan.Raw.IsNull() {
			diags.Append(req.Plan.GetAttribute(ctx, path.Root(attribute), &value)...)
		}
		return value
	}
	name, pull, promote := planned("name"), planned("pull_uri"), planned("promote")
	seed, until := planned("seed_uri"), planned("seed_restore_until")
	exists := !req.State.Raw.IsNull()
	if exists {
		diags.Append(req.State.Get(ctx, d)...)
	}
	replaced := name.ValueString() != d.Name || followsAnother(types.StringPointerValue(d.PullURI), pull)
	if exists && replaced && d.Protected {
		diags.AddError("Database "+d.Name+" is protected", errProtected.Error())
	}
	if location := planned("archive_uri"); replaced && d.ArchiveURI != nil && sameLocation(*d.ArchiveURI, location.ValueString()) {
		diags.AddError("Database "+d.Name+" would be replaced", "A location holds one history, so it needs a new archive_uri.")
	}
	kept := exists && !replaced
	if err := d.standby.checkPlan(kept, pull, promote); err != nil && !req.Plan.Raw.IsNull() {
		diags.AddError("Invalid change of the replica database "+name.ValueString(), err.Error())
	}
	reseeded := !seed.Equal(types.StringPointerValue(d.SeedURI)) || !until.Equal(types.StringPointerValue(d.SeedUntil))
	if kept && reseeded && !seed.IsNull() {
		diags.AddWarning("Database "+d.Name+" is not restored",
			"seed_uri and seed_restore_until are used only at creation. Restore into a new database.")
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
	if d.SeedUntil != nil {
		options["seedRestoreUntil"] = restorePoint(*d.SeedUntil)
	}
	maps.Copy(options, d.options())
	kind := "DATABASE"
	if d.PullURI != nil {
		kind, options["replicaConfig"] = "REPLICA DATABASE", parameters{"pullURI": *d.PullURI}
	}
	statements := []string{"CREATE " + kind + " $name " + d.topology() + " OPTIONS $options"}
	if d.ReadOnly && !d.follows() {
		statements = append(statements, "ALTER DATABASE $name SET ACCESS READ ONLY")
	}
	statements[len(statements)-1] += " WAIT"
	return c.administer(ctx, &d.notes, parameters{"name": d.Name, "options": options}, statements...)
}

func (d *database) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, systemDatabase, "SHOW DATABASES YIELD * WHERE name = $name AND type <> 'composite'", d.Name)
	if err != nil {
		return err
	}
	d.Primaries, d.Secondaries = r.integer("requestedPrimariesCount"), r.integer("requestedSecondariesCount")
	options := r.nested("options")
	if err := d.standby.read(r); err != nil {
		return err
	}
	if !d.follows() { // a replica refuses writes anyway; read_only applies from its promotion on
		d.ReadOnly = r.text("access") == "read-only"
	}
	d.archive.read(options)
	d.Survive, d.AllowedRegions = optional[string](options, "survive"), options.texts("allowedRegions")
	if d.Enrichment != nil { // turning capture off voids all cursors, so only an explicit OFF does
		d.Enrichment = new(cmp.Or(options.text("txLogEnrichment"), "OFF"))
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
	if old.follows() && !d.follows() { // first: nothing else may hold up a failover
		if err := d.promote(ctx, c, d.Name, &d.notes); err != nil {
			return err
		}
		old.ReadOnly = false
	}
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
	removals, settings := d.changes(&old.archive, params)
	for _, removal := range removals {
		statements = append(statements, "ALTER DATABASE $name "+removal)
	}
	changes = append(changes, settings...)
	switch {
	case d.follows() || d.ReadOnly == old.ReadOnly:
	case d.ReadOnly:
		changes = append(changes, "SET ACCESS READ ONLY")
	default:
		changes = append(changes, "SET ACCESS READ WRITE")
	}
	if len(changes) > 0 {
		statements = append(statements, "ALTER DATABASE $name "+strings.Join(changes, " "))
	}
	if len(statements) == 0 {
		return nil
	}
	params["name"] = d.Name
	statements[len(statements)-1] += " WAIT"
	return c.administer(ctx, &d.notes, params, statements...)
}

func (d *database) drop(ctx context.Context, c *client) error {
	if d.Protected {
		return errProtected
	}
	return c.exec(ctx, systemDatabase, parameters{"name": d.Name}, "DROP DATABASE $name IF EXISTS WAIT")
}
