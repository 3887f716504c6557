package auth

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/cypher/exec"
	"graticule/node/guard"
	"graticule/node/internal/local"
	"graticule/status"
)

// Grants are what one user may do as the catalog says at one moment.
type Grants struct {
	state  *catalog.State
	User   *catalog.User
	Roles  []string       // PUBLIC among them; nil when everything is allowed
	Set    *privilege.Set // nil: everything
	Home   string         // id of the home database
	Pinned bool           // to secondaries, directly or by a role

	mu     sync.Mutex
	rights map[string]*guard.Rights // by database
	enters map[string]bool          // by database: whether the user has access
}

// Everything is what the server itself may do, and everybody who needs no login.
var Everything = &Grants{state: &catalog.State{}}

// Grants gives what a user of the newest state may do.
func (n *Authenticator) Grants(name string) (*Grants, error) {
	state, _ := n.Catalog.State()
	if x, ok := n.grants.Load(name); ok && x.(*Grants).state == state {
		return x.(*Grants), nil
	}
	u := state.Users[name]
	if u == nil || u.Suspended {
		return nil, Expired()
	}
	g := newGrants(state, u)
	n.grants.Store(name, g)
	return g, nil
}

func newGrants(state *catalog.State, u *catalog.User) *Grants {
	g := &Grants{state: state, User: u, Pinned: u.Pinned, rights: map[string]*guard.Rights{}, enters: map[string]bool{}}
	if state.Roles != nil { // a cluster of an earlier version lets everybody do everything until its leader has set up the roles
		g.Roles = RolesOf(u)
		var lists [][]privilege.Privilege
		for _, r := range g.Roles {
			if role := state.Roles[r]; role != nil {
				lists = append(lists, role.Privileges)
				g.Pinned = g.Pinned || role.Pinned
			}
		}
		g.Set = privilege.NewSet(lists...)
	}
	home := u.Home
	if home == "" {
		home = state.Default
	}
	if d := state.Resolve(home); d != nil {
		g.Home = d.ID
	}
	return g
}

// Expired makes drivers log in again, which then tells what is wrong.
func Expired() error {
	return status.New("Neo.ClientError.Security.AuthorizationExpired", "42NFE", "Authorization info expired.")
}

// Whoami tells in errors who it is that may not.
func (g *Grants) Whoami() string {
	return "user '" + g.User.Name + "' with roles [" + strings.Join(g.Roles, ", ") + "]"
}

func Forbidden(format string, args ...any) error {
	return status.New(status.Forbidden, "42NFF", format, args...)
}

// Enter refuses a database that the user has no access to.
func (g *Grants) Enter(d *catalog.Database) error {
	if g.Set == nil || d.ID == local.SystemGroup {
		return nil
	}
	g.mu.Lock()
	ok, known := g.enters[d.ID]
	if !known {
		ok = g.Set.Database("access", d.Name, d.ID == g.Home)
		g.enters[d.ID] = ok
	}
	g.mu.Unlock()
	if ok {
		return nil
	}
	return Forbidden("Database access is not allowed for %s.", g.Whoami())
}

// On gives the rights on the elements of a database; nil when everything is allowed.
func (g *Grants) On(d *catalog.Database) *guard.Rights {
	if g.Set == nil || d.ID == local.SystemGroup {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	r := g.rights[d.ID]
	if r == nil {
		home := d.ID == g.Home
		r = guard.NewRights(g.Set.Graph(d.Name, home), func(action string) bool { return g.Set.Database(action, d.Name, home) }, d.Name, g.Whoami())
		g.rights[d.ID] = r
	}
	return r
}

// DBMS refuses an action on the whole system that is not granted.
func (g *Grants) DBMS(action string) error {
	if g.Set == nil || g.Set.DBMS(action) {
		return nil
	}
	return Forbidden("Permission has not been granted for %s.", g.Whoami())
}

// placesCopies tells whether a procedure is about the servers that take copies: whoever may
// manage servers may call it.
func placesCopies(procedure string) bool {
	_, what, ok := strings.Cut(procedure, "dbms.cluster.")
	return ok && (strings.HasSuffix(what, "cordonServer") || strings.HasPrefix(what, "deallocate") || strings.HasPrefix(what, "reallocate") || what == "setAutomaticallyEnableFreeServers")
}

// MayCall refuses a procedure that the user may not execute.
func (g *Grants) MayCall(p *exec.Procedure) error {
	if g.Set == nil || strings.HasPrefix(p.Name, " ") {
		return nil
	}
	boosted := g.Set.On("execute_boosted", "PROCEDURE", p.Name)
	switch {
	case p.Admin && !g.deniesAdminProcedure(p.Name) && (boosted || g.Set.DBMS("execute_admin") || placesCopies(p.Name) && g.Set.DBMS("server_management")):
		return nil
	case p.Admin:
		return Forbidden("Executing admin procedure '%s' permission has not been granted for %s.", p.Name, g.Whoami())
	case g.Set.Executes("PROCEDURE", p.Name):
		return nil
	}
	return Forbidden("Executing procedure is not allowed for %s.", g.Whoami())
}

// deniesAdminProcedure reports whether a DENY covers an admin procedure, or the command that it stands for.
func (g *Grants) deniesAdminProcedure(name string) bool {
	s := g.Set
	return s.DeniesOn("execute", "PROCEDURE", name) || s.DeniesOn("execute_boosted", "PROCEDURE", name) ||
		s.Denies("execute_admin") || placesCopies(name) && s.Denies("server_management") ||
		strings.HasSuffix(name, ".recreateDatabase") && (s.Denies("create_database") || s.Denies("drop_database"))
}

// MayMonitor refuses the status and metrics of a database to those who may neither access it nor list the servers.
func (g *Grants) MayMonitor(database string) error {
	if d := g.state.Find(database); d != nil && !g.Set.DBMS("show_server") {
		return g.Enter(d)
	}
	return nil
}

// MayReadTraces refuses traces, which tell of all users' statements on all databases.
func (g *Grants) MayReadTraces() error {
	if g.Set.SeesAllTransactions() {
		return nil
	}
	return Forbidden("Traces need SHOW TRANSACTION (*) ON DATABASE *, which is not allowed for %s.", g.Whoami())
}

// MayLoad tells why LOAD CSV is refused; nil when it is not.
func (g *Grants) MayLoad() error {
	if g.Set == nil || g.Set.Load() {
		return nil
	}
	return Forbidden("LOAD on URLs and files is not allowed for %s.", g.Whoami())
}

// RolesOf gives the roles of a user, PUBLIC among them, by name.
func RolesOf(u *catalog.User) []string {
	out := append([]string{"PUBLIC"}, u.Roles...)
	slices.Sort(out)
	return slices.Compact(out)
}

// meant gives the name of the home database to who names none; standard is that of
// users who have none of their own.
func (g *Grants) meant(name, standard string) string {
	if name != "" || g.User == nil {
		return cmp.Or(name, standard)
	}
	return cmp.Or(g.User.Home, standard)
}
