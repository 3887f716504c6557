package admin

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/catalog/propertyrule"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/status"
)

// findRole finds a role that a command is about; verb is what was to be done to it.
func (a *administration) findRole(t ast.Text, verb string) (*catalog.Role, error) {
	if r := a.state.Roles[a.name(t)]; r != nil {
		return r, nil
	}
	return nil, status.New(status.ArgumentError, "42N10", "Failed to %s the specified role '%s': Role does not exist.", verb, a.name(t))
}

// reserved is the error of a command about a role that must stay as it is.
func reserved(verb, role string) error {
	return status.New(status.ArgumentError, "42N15", "Failed to %s the specified role '%s': '%s' is a reserved role.", verb, role, role)
}

func (a *administration) createRole(cmd *ast.CreateRole) (outcome, error) {
	who := a.name(cmd.Name)
	old := a.state.Roles[who]
	switch {
	case who == "" || strings.ContainsAny(who, ",: \t\n"):
		return outcome{}, status.New(status.ArgumentError, "22N05", "Role name '%s' is invalid: it must not be empty and must not contain commas, colons or spaces.", who)
	case cmd.OrReplace && cmd.IfNotExists:
		return outcome{}, status.New(status.SyntaxError, "42N14", "Failed to create the specified role '%s': cannot have both `OR REPLACE` and `IF NOT EXISTS`.", who)
	case old != nil && cmd.IfNotExists:
		return outcome{}, nil
	case old != nil && !cmd.OrReplace:
		return outcome{}, status.New(status.ArgumentError, "42N13", "Failed to create the specified role '%s': Role already exists.", who)
	case who == privilege.Public || who == privilege.Admin || old != nil && old.Immutable:
		return outcome{}, reserved("create", who)
	}
	r := &catalog.Role{Name: who, Immutable: cmd.Immutable}
	if cmd.CopyOf != nil {
		from, err := a.findRole(*cmd.CopyOf, "create a role as copy of")
		if err != nil {
			return outcome{}, err
		}
		for _, p := range from.Privileges {
			p.Immutable = false
			r.Privileges = append(r.Privileges, p)
		}
	}
	c := catalog.Command{PutRoles: []*catalog.Role{r}}
	if old != nil {
		c.DropRole = who // its users lose the one before
	}
	return a.change(c)
}

func (a *administration) dropRole(cmd *ast.DropRole) (outcome, error) {
	if a.state.Roles[a.name(cmd.Name)] == nil && cmd.IfExists {
		return outcome{}, nil
	}
	r, err := a.findRole(cmd.Name, "delete")
	switch {
	case err != nil:
		return outcome{}, err
	case r.Name == privilege.Public || r.Name == privilege.Admin || r.Immutable:
		return outcome{}, reserved("delete", r.Name)
	}
	return a.change(catalog.Command{DropRole: r.Name})
}

func (a *administration) renameRole(cmd *ast.RenameRole) (outcome, error) {
	if a.state.Roles[a.name(cmd.Name)] == nil && cmd.IfExists {
		return outcome{}, nil
	}
	r, err := a.findRole(cmd.Name, "rename")
	to := a.name(cmd.To)
	switch {
	case err != nil:
		return outcome{}, err
	case r.Name == privilege.Public || r.Name == privilege.Admin || r.Immutable:
		return outcome{}, reserved("rename", r.Name)
	case a.state.Roles[to] != nil:
		return outcome{}, status.New(status.ArgumentError, "42N13", "Failed to rename the specified role '%s' to '%s': Role '%s' already exists.", r.Name, to, to)
	}
	return a.change(catalog.Command{RenameRole: &[2]string{r.Name, to}})
}

func (a *administration) grantRoles(cmd *ast.GrantRoles) (outcome, error) {
	verb, text, unchanged := "grant", "GRANT ROLE %s TO %s", notice.AlreadyAssigned
	if cmd.Revoke {
		verb, text, unchanged = "revoke", "REVOKE ROLE %s FROM %s", notice.NotAssigned
	}
	lenient := cmd.Revoke && a.version < 25
	var roles []string
	var notes []status.Notification
	for _, t := range cmd.Roles {
		r, err := a.findRole(t, verb)
		switch {
		case err != nil && !lenient:
			return outcome{}, err
		case err != nil:
			notes = append(notes, notice.ImpossibleRevoke(fmt.Sprintf(text, a.name(t), a.name(cmd.Users[0])), "Role does not exist."))
		default:
			roles = append(roles, r.Name)
		}
	}
	var c catalog.Command
	for _, t := range cmd.Users {
		old := a.state.Users[a.name(t)]
		if old == nil && lenient {
			notes = append(notes, notice.ImpossibleRevoke(fmt.Sprintf(text, strings.Join(roles, ", "), a.name(t)), "User does not exist."))
			continue
		}
		if old == nil {
			return outcome{}, status.New(status.ArgumentError, "42N09", "Failed to %s role '%s' for user '%s': User does not exist.", verb, strings.Join(roles, "', '"), a.name(t))
		}
		u := *old
		for _, r := range roles {
			if has := slices.Contains(u.Roles, r) || r == privilege.Public; has != cmd.Revoke {
				notes = append(notes, unchanged(fmt.Sprintf(text, r, u.Name)))
			}
		}
		u.Roles = slices.DeleteFunc(slices.Clone(u.Roles), func(r string) bool { return slices.Contains(roles, r) })
		if !cmd.Revoke {
			for _, r := range roles {
				if r != privilege.Public && !slices.Contains(u.Roles, r) {
					u.Roles = append(u.Roles, r)
				}
			}
			slices.Sort(u.Roles)
		} else if slices.Contains(roles, privilege.Admin) && slices.Contains(old.Roles, privilege.Admin) && a.adminsWithout(u.Name) == 0 {
			return outcome{}, lastAdmin()
		}
		if !slices.Equal(u.Roles, old.Roles) {
			c.PutUsers = append(c.PutUsers, &u)
		}
	}
	if len(c.PutUsers) == 0 {
		return outcome{notes: notes}, nil
	}
	out, err := a.change(c)
	out.notes = notes
	return out, err
}

// adminsWithout counts the active users with the role admin but one.
func (a *administration) adminsWithout(user string) int {
	n := 0
	for _, u := range a.state.Users {
		if u.Name != user && !u.Suspended && slices.Contains(u.Roles, privilege.Admin) {
			n++
		}
	}
	return n
}

// lastAdmin refuses what would leave nobody who could administer the cluster.
func lastAdmin() error {
	return status.New(status.ArgumentError, "51N41", "This would leave no active user with the role 'admin'. Grant the role to another user first.")
}

func (a *administration) grantPrivilege(cmd *ast.GrantPrivilege) (outcome, error) {
	ps, err := a.privilegesOf(cmd)
	if err != nil {
		return outcome{}, err
	}
	var c catalog.Command
	var notes []status.Notification
	for _, t := range cmd.Roles {
		old, err := a.findRole(t, strings.ToLower(cmd.Verb)+" a privilege to")
		if err != nil {
			return outcome{}, err
		}
		r := *old
		r.Privileges = slices.Clone(old.Privileges)
		for _, p := range ps {
			same := func(x privilege.Privilege) bool { return x == p }
			if cmd.Verb != "REVOKE" {
				if p.Deny = cmd.Verb == "DENY"; slices.ContainsFunc(r.Privileges, same) {
					notes = append(notes, notice.AlreadyAssigned(p.Command(r.Name, false)))
				} else {
					r.Privileges = append(r.Privileges, p)
				}
				continue
			}
			had := len(r.Privileges)
			for _, deny := range []bool{false, true} {
				if p.Deny = deny; cmd.Of == "" || (cmd.Of == "DENY") == deny {
					r.Privileges = slices.DeleteFunc(r.Privileges, same)
				}
			}
			if len(r.Privileges) == had {
				p.Deny = cmd.Of == "DENY"
				notes = append(notes, notice.NotAssigned(p.Command(r.Name, true)))
			}
		}
		if !slices.Equal(r.Privileges, old.Privileges) {
			c.PutRoles = append(c.PutRoles, &r)
		}
	}
	// Of what is on nodes and on relationships one command tells.
	notes = slices.CompactFunc(notes, func(a, b status.Notification) bool { return a.Title == b.Title })
	for _, t := range cmd.Graphs {
		if a.isComposite(t) && cmd.Verb != "REVOKE" && len(ps) > 0 && ps[0].Segment != "database" && !strings.HasPrefix(ps[0].Segment, "USER(") {
			notes = append(notes, notice.CompositeHasNoGraph(a.name(t)))
		}
	}
	if len(c.PutRoles) == 0 {
		return outcome{notes: notes}, nil
	}
	out, err := a.change(c)
	out.notes = notes
	return out, err
}

// privilegesOf gives the lines of SHOW PRIVILEGES that a command is about.
func (a *administration) privilegesOf(cmd *ast.GrantPrivilege) ([]privilege.Privilege, error) {
	if cmd.Action == "alter_composite_database" {
		if err := a.state.Require(replication.Level3, "the privilege ALTER COMPOSITE DATABASE"); err != nil {
			return nil, err
		}
	}
	var graphs []string
	switch {
	case cmd.AllGraphs:
		graphs = []string{privilege.AllGraphs}
	case cmd.HomeGraph:
		graphs = []string{privilege.HomeGraph}
	}
	for _, t := range cmd.Graphs {
		d := a.state.Resolve(a.name(t))
		if d == nil && cmd.Verb != "REVOKE" && !strings.EqualFold(a.name(t), "system") {
			return nil, status.New(status.DatabaseNotFound, "22N51", "Failed to %s a privilege: Database '%s' does not exist.", strings.ToLower(cmd.Verb), a.name(t))
		}
		name := strings.ToLower(a.name(t))
		if d != nil {
			name = strings.ToLower(d.Name)
		}
		if name == local.SystemGroup && cmd.Verb == "DENY" && (cmd.Action == "access" || cmd.Action == "database_actions") {
			return nil, status.New(status.UnsupportedOperation, "51N26",
				"Access to the system database cannot be denied. Deny DBMS privileges, or suspend the user.")
		}
		graphs = append(graphs, name)
	}
	resources, segments := cmd.Resources, cmd.Segments
	if cmd.CIDR != nil {
		from := a.name(*cmd.CIDR)
		if _, err := netip.ParsePrefix(from); err != nil {
			return nil, status.New(status.ArgumentError, "22N88", "'%s' is not a valid CIDR IP.", from)
		}
		resources = []string{"cidr(" + from + ")"}
	}
	if len(cmd.Users) > 0 {
		segments = nil
		for _, u := range cmd.Users {
			segments = append(segments, "USER("+a.name(u)+")")
		}
	}
	rule, segments, err := a.ruleOf(cmd, segments)
	if err != nil {
		return nil, err
	}
	var out []privilege.Privilege
	for _, g := range graphs {
		for _, r := range resources {
			for _, s := range segments {
				out = append(out, privilege.Privilege{Action: cmd.Action, Resource: r, Graph: g, Segment: s, Immutable: cmd.Immutable, Rule: rule})
			}
		}
	}
	return out, nil
}

// ruleOf compiles the FOR pattern of a command, whose segment then replaces the given ones.
func (a *administration) ruleOf(cmd *ast.GrantPrivilege, segments []string) (privilege.Rule, []string, error) {
	if cmd.Rule == nil {
		return privilege.Rule{}, segments, nil
	}
	if err := a.state.Require(replication.Level3, "a privilege by property value"); err != nil {
		return privilege.Rule{}, nil, failure.Of(err)
	}
	rule, segment, err := propertyrule.Compile(cmd.Rule, a.params, time.Now())
	return rule, []string{segment}, err
}
