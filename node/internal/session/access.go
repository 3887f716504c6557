package session

import (
	"slices"
	"strings"

	"graticule/cypher"
	"graticule/cypher/ast"
	"graticule/node/internal/auth"
)

// MayExecute implements exec.FunctionGuard.
func (t *host) MayExecute(function string) error {
	if t.grants.Set.Executes("FUNCTION", function) {
		return nil
	}
	return auth.Forbidden("Executing user defined function '%s' is not allowed for %s.", function, t.grants.Whoami())
}

// actAs gives what the transaction's user may do, who is the one logged in, or
// one that they may impersonate.
func (s *session) actAs(impersonated string) (*auth.Grants, error) {
	if s.user == nil || s.n.Config.NoAuth {
		return auth.Everything, nil
	}
	g, err := s.n.Auth.Grants(s.user.Name)
	if err == nil && g.User.ID != s.user.ID { // another user of the same name
		return nil, auth.Expired()
	}
	if err == nil {
		s.user = g.User
	}
	if err != nil || impersonated == "" || impersonated == s.user.Name {
		return g, err
	}
	if g.Set != nil && !g.Set.On("impersonate", "USER", impersonated) {
		return nil, auth.Forbidden("Cannot impersonate user '%s'.", impersonated)
	}
	as, err := s.n.Auth.Grants(impersonated)
	if err != nil {
		return nil, auth.Forbidden("Cannot impersonate user '%s'.", impersonated)
	}
	return as, nil
}

// mayRun refuses commands that are not granted; what a query does to the graph
// is checked as it happens.
func (t *tx) mayRun(p *cypher.Prepared) error {
	if t.grants.Set == nil {
		return nil
	}
	for _, c := range slices.Concat(p.Shown(), []ast.Command{p.Command()}) {
		if show, ok := c.(*ast.Show); ok {
			if err := t.mayShow(show); err != nil {
				return err
			}
		}
	}
	return nil
}

// mayShow refuses what the grants do not let the user list.
func (t *tx) mayShow(show *ast.Show) error {
	g := t.grants
	database := func(action string) error {
		if g.Set.Database(action, t.def.Name, t.def.ID == g.Home) {
			return nil
		}
		return auth.Forbidden("Permission has not been granted for %s.", g.Whoami())
	}
	switch show.Kind {
	case "INDEXES":
		return database("show_index")
	case "CONSTRAINTS", "GRAPH TYPE":
		return database("show_constraint")
	case "SERVERS":
		return g.DBMS("show_server")
	case "USERS":
		return g.DBMS("show_user")
	case "ROLES":
		if show.With == "USERS" {
			if err := g.DBMS("show_user"); err != nil {
				return err
			}
		}
		return g.DBMS("show_role")
	case "ALIASES":
		return g.DBMS("show_alias")
	case "PRIVILEGES":
		own := show.Of == "USER" && (len(show.Whose) == 0 || len(show.Whose) == 1 && show.Whose[0].Value == g.User.Name)
		if !own {
			return g.DBMS("show_privilege")
		}
	}
	return nil
}

// Actor is the user whose rights the transaction has, "" when it may do everything.
func (t *tx) Actor() string {
	if t.grants.User == nil {
		return ""
	}
	return t.grants.User.Name
}

// named tells whether a name is an alias of the transaction's database.
func (t *tx) named(name string) bool {
	state, _ := t.n.Catalog.State()
	d := state.Find(name)
	return d != nil && d.ID == t.def.ID
}

// graphOf gives the database that an auto-commit query is to run on because all
// its USE clauses name it; "" when it names none, or none that is there.
func (n *Manager) graphOf(p *cypher.Prepared) string {
	names := p.Graphs()
	if len(names) == 0 {
		return ""
	}
	if !slices.ContainsFunc(names, func(name string) bool { return !strings.EqualFold(name, "system") }) {
		return "system"
	}
	state, _ := n.Catalog.State()
	for _, name := range names {
		if d := state.Find(name); d == nil || d != state.Find(names[0]) {
			return ""
		}
	}
	return names[0]
}
