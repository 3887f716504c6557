package provider

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/boolplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// privilegeSyntax keeps the text to one privilege: outside quotes, no comment or semicolon can cut the role off.
var privilegeSyntax = regexp.MustCompile(`^(?:[\pL\w\s*?.,(){}\[\]:|<>=-]|\x60[^\x60\\]*\x60|'[^'\\]*'|"[^"\\]*")+$`)

// errRollback ends a transaction that was only a probe.
var errRollback = errors.New("roll back")

type grant struct {
	Role      string `tfsdk:"role"`
	Privilege string `tfsdk:"privilege"`
	Deny      bool   `tfsdk:"deny"`
}

func (*grant) schema() schema.Schema {
	deny := boolWithDefault("Whether the privilege is denied instead of granted.", false)
	deny.PlanModifiers = []planmodifier.Bool{boolplanmodifier.RequiresReplace()}
	return schema.Schema{Description: "A privilege of a role.", Attributes: map[string]schema.Attribute{
		"role": immutableString("Name of the role."),
		"deny": deny,
		"privilege": immutableString("The Cypher between GRANT and TO.",
			stringvalidator.RegexMatches(privilegeSyntax, "must be one privilege, such as MATCH {*} ON GRAPH orders")),
	}}
}

func (g *grant) identify(id string) error {
	name, command, _ := strings.Cut(id, ":")
	verb, privilege, _ := strings.Cut(command, " ")
	if *g = (grant{name, privilege, verb == "DENY"}); g.command() != command || !privilegeSyntax.MatchString(privilege) {
		return errors.New(`expected "ROLE:GRANT privilege" or "ROLE:DENY privilege"`)
	}
	return nil
}

func (g *grant) command() string {
	if g.Deny {
		return "DENY " + g.Privilege
	}
	return "GRANT " + g.Privilege
}

func (g *grant) create(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"role": g.Role}, g.command()+" TO $role")
}

// read grants the privilege again and rolls back: if that changed anything, some of it was missing. One command has
// many spellings and can stand for many rows of SHOW PRIVILEGES, and only the server knows them all.
func (g *grant) read(ctx context.Context, c *client) error {
	if err := (&role{g.Role}).read(ctx, c); err != nil {
		return err
	}
	err := c.transact(ctx, systemDatabase, func(tx neo4j.ManagedTransaction) error {
		result, err := tx.Run(ctx, "CYPHER 5 "+g.command()+" TO $role", parameters{"role": g.Role})
		if err != nil {
			return err
		}
		summary, err := result.Consume(ctx)
		if err != nil {
			return err
		}
		if summary.Counters().SystemUpdates() > 0 {
			return errNotFound
		}
		return errRollback
	})
	if errors.Is(err, errRollback) {
		return nil
	}
	return err
}

func (g *grant) drop(ctx context.Context, c *client) error {
	return c.exec(ctx, systemDatabase, parameters{"role": g.Role}, "REVOKE "+g.command()+" FROM $role")
}
