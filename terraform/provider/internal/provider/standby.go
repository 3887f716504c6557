package provider

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// promotedByHand is the state's value of promote after a promotion in Cypher. No configuration can have it.
const promotedByHand = "outside Terraform"

// standby makes a database a replica of an archive. PullURI stays after a promotion, so that a plan can tell a
// configuration that is merely behind from one that asks for a new replica, which discards the data.
type standby struct {
	PullURI *string `tfsdk:"pull_uri"`
	Promote *string `tfsdk:"promote"`
}

func standbyAttributes() map[string]schema.Attribute {
	const replaces = "Following another archive replaces the database."
	return map[string]schema.Attribute{
		"pull_uri": schema.StringAttribute{
			Optional: true, Description: "Makes it a replica database that follows this archive. " + replaces,
			Validators: []validator.String{archiveURI, stringvalidator.ConflictsWith(path.MatchRoot("seed_uri"))},
			PlanModifiers: []planmodifier.String{stringplanmodifier.RequiresReplaceIf(
				func(_ context.Context, req planmodifier.StringRequest, resp *stringplanmodifier.RequiresReplaceIfFuncResponse) {
					resp.RequiresReplace = followsAnother(req.StateValue, req.PlanValue)
				}, replaces, replaces)},
		},
		"promote": schema.StringAttribute{
			Optional: true, Description: "Makes the replica writable, for good: planned, fenced or unfenced.",
			Validators: []validator.String{
				stringvalidator.OneOf("planned", "fenced", "unfenced"), stringvalidator.AlsoRequires(path.MatchRoot("pull_uri")),
			},
		},
	}
}

func followsAnother(state, plan types.String) bool {
	return !plan.IsNull() && (plan.IsUnknown() || !sameLocation(state.ValueString(), plan.ValueString()))
}

// follows reports whether the database is a replica that has not been promoted.
func (s *standby) follows() bool { return s.PullURI != nil && s.Promote == nil }

// checkPlan judges the planned values, for a database that is kept or else created.
func (s *standby) checkPlan(kept bool, pull, promote types.String) error {
	switch {
	case !kept && !promote.IsNull():
		return errors.New("promote needs a replica that follows pull_uri already: remove promote to create one, " +
			"or both for a database that was promoted")
	case kept && s.follows() && pull.IsNull():
		return errors.New("it still follows its archive: keep pull_uri and set promote to make it writable")
	case kept && !s.follows() && !pull.IsNull() && promote.IsNull():
		return errors.New("it has been promoted, which cannot be undone: remove pull_uri, or set promote")
	}
	return nil
}

// read takes a row of SHOW DATABASES.
func (s *standby) read(r row) error {
	if r.text("type") != "replica" {
		if s.follows() {
			s.Promote = new(promotedByHand)
		}
		return nil
	}
	uri := r.nested("options").nested("replicaConfig").text("pullURI")
	if uri == "" {
		return errors.New("the source of a replica database is shown only to users with SERVER MANAGEMENT")
	}
	if s.Promote = nil; s.PullURI == nil || !sameLocation(*s.PullURI, uri) {
		s.PullURI = &uri
	}
	return nil
}

// promote adds to notes the last commit that the database has of its source.
//
//nolint:unused // called by database.update, which the linter does not see to be used
func (s *standby) promote(ctx context.Context, c *client, name string, notes *[]string) error {
	options := parameters{"planned": *s.Promote == "planned", "fence": *s.Promote == "fenced"}
	rows, err := c.query(ctx, systemDatabase, parameters{"name": name, "options": options},
		"CALL dbms.promoteReplicaDatabase($name, $options)")
	for _, r := range rows {
		*notes = append(*notes, fmt.Sprintf("%s was promoted at transaction %d of its source, committed at %s.",
			name, r.integer("lastCommittedTxn"), column[time.Time](r, "lastCommitTime").Format(time.RFC3339Nano)))
		*notes = append(*notes, r.texts("warnings")...)
	}
	return err
}
