package provider

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework-validators/setvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
)

const publicRole = "PUBLIC"

type user struct {
	Name            string   `tfsdk:"name"`
	Password        *string  `tfsdk:"password_wo"`
	PasswordVersion *int64   `tfsdk:"password_wo_version"`
	ChangeRequired  bool     `tfsdk:"password_change_required"`
	Roles           []string `tfsdk:"roles"`
	Home            *string  `tfsdk:"home_database"`
	Suspended       bool     `tfsdk:"suspended"`
}

func (*user) schema() schema.Schema {
	return schema.Schema{Description: "A user and all of its roles.", Attributes: map[string]schema.Attribute{
		"name": immutableString("Name of the user."),
		"password_wo": schema.StringAttribute{
			Optional: true, WriteOnly: true, Sensitive: true,
			Description: "Set at creation and when password_wo_version changes. Never stored in a plan or state.",
		},
		"password_wo_version":      schema.Int64Attribute{Optional: true, Description: "Change it to set the password again."},
		"password_change_required": boolWithDefault("Whether a password set here must be changed at first login.", false),
		"roles": stringSet("All roles besides PUBLIC. Others are revoked.",
			setvalidator.ValueStringsAre(stringvalidator.NoneOf(publicRole))),
		"home_database": schema.StringAttribute{
			Optional: true, Description: "Database of sessions that name none.", Validators: []validator.String{lowerCase},
		},
		"suspended": boolWithDefault("Whether logins are refused.", false),
	}}
}

func (u *user) readSecrets(ctx context.Context, from tfsdk.Config) diag.Diagnostics {
	return from.GetAttribute(ctx, path.Root("password_wo"), &u.Password)
}

func (u *user) identify(id string) error {
	u.Name = id
	return nil
}

func (u *user) setPassword() string {
	if u.ChangeRequired {
		return "SET PASSWORD $password CHANGE REQUIRED"
	}
	return "SET PASSWORD $password CHANGE NOT REQUIRED"
}

func (u *user) create(ctx context.Context, c *client) error {
	if u.Password == nil {
		return errors.New("a new user needs password_wo")
	}
	return u.apply(ctx, c, &user{}, "CREATE USER $name "+u.setPassword())
}

//nolint:unused // called through updater[M], which the linter does not follow
func (u *user) update(ctx context.Context, c *client, old *user) error {
	if u.Password == nil || reflect.DeepEqual(u.PasswordVersion, old.PasswordVersion) {
		return u.apply(ctx, c, old)
	}
	// The server refuses to set the current password again, as the first apply after an import does.
	return u.apply(ctx, c, old, "ALTER USER $name REMOVE AUTH 'native' "+u.setPassword())
}

// apply runs statements and whatever else turns old into u, in one transaction.
func (u *user) apply(ctx context.Context, c *client, old *user, statements ...string) error {
	params := parameters{"name": u.Name}
	if u.Password != nil {
		params["password"] = *u.Password
	}
	if u.Suspended {
		statements = append(statements, "ALTER USER $name SET STATUS SUSPENDED")
	} else if old.Suspended {
		statements = append(statements, "ALTER USER $name SET STATUS ACTIVE")
	}
	if u.Home != nil {
		statements = append(statements, "ALTER USER $name SET HOME DATABASE "+quote(*u.Home))
	} else if old.Home != nil {
		statements = append(statements, "ALTER USER $name REMOVE HOME DATABASE")
	}
	for _, name := range u.Roles {
		statements = append(statements, "GRANT ROLE "+quote(name)+" TO $name")
	}
	for _, name := range old.Roles {
		if !slices.Contains(u.Roles, name) {
			statements = append(statements, "REVOKE ROLE "+quote(name)+" FROM $name")
		}
	}
	return c.exec(ctx, systemDatabase, params, statements...)
}

// read leaves ChangeRequired alone: a user who has changed the password has not drifted.
func (u *user) read(ctx context.Context, c *client) error {
	r, err := c.find(ctx, systemDatabase, "SHOW USERS YIELD * WHERE user = $name", u.Name)
	if err != nil {
		return err
	}
	u.Roles = slices.DeleteFunc(r.texts("roles"), func(name string) bool { return name == publicRole })
	u.Home, u.Suspended = optional[string](r, "home"), r.flag("suspended")
	return nil
}

func (u *user) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"name": u.Name}, "DROP USER $name IF EXISTS")
}
