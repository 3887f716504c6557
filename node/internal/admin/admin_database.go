package admin

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/node/internal/seedsource"
	"graticule/status"
)

// databaseName and aliasName say which names databases and aliases may have.
var (
	databaseName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9.-]{1,61}[A-Za-z0-9]$`)
	aliasName    = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]{0,64}$`)
)

// DatabaseNameRule says what databaseNamed holds a name to.
const DatabaseNameRule = "a name has 3 to 63 characters (letters, digits, dots, dashes), begins with a letter, and does not begin with 'system'"

func DatabaseNamed(name string) bool {
	return databaseName.MatchString(name) && !strings.HasPrefix(strings.ToLower(name), "system")
}

func (a *administration) createDatabase(cmd *ast.CreateDatabase) (outcome, error) {
	who := a.name(cmd.Name)
	old := a.state.Database(who)
	if c, ok := a.state.Composite(who); ok {
		old = c.Definition()
	}
	switch {
	case !DatabaseNamed(who):
		return outcome{}, status.New(status.ArgumentError, "22N05", "Database name '%s' is invalid: %s.", who, DatabaseNameRule)
	case cmd.OrReplace && cmd.IfNotExists:
		return outcome{}, status.New(status.SyntaxError, "42N14", "Failed to create the specified database '%s': cannot have both `OR REPLACE` and `IF NOT EXISTS`.", who)
	case (old != nil || a.state.Aliases[strings.ToLower(who)] != nil) && cmd.IfNotExists:
		return outcome{}, nil
	case a.state.Aliases[strings.ToLower(who)] != nil:
		return outcome{}, status.New(existingAlias, "42N11", "Failed to create the specified database '%s': An alias with this name exists.", who)
	case old != nil && !cmd.OrReplace:
		return outcome{}, status.New("Neo.ClientError.Database.ExistingDatabaseFound", "42N11", "Failed to create the specified database '%s': Database already exists.", who)
	case old == nil && len(a.state.Databases)+len(a.state.Composites) >= a.n.Config.MaxDatabases():
		return outcome{}, status.New("Neo.ClientError.Database.DatabaseLimitReached", "51N55", "Failed to create the specified database '%s': The total limit of %d databases is already reached. To create more, raise dbms.max_databases.", who, a.n.Config.MaxDatabases())
	}
	if err := checkCountAtLevel(a.state, old != nil); err != nil {
		return outcome{}, err
	}
	if err := a.checkCompositeNames(cmd); err != nil {
		return outcome{}, err
	}
	if cmd.Composite {
		return a.createComposite(cmd)
	}
	seed, err := databaseOptions(cmd.Options, a.params)
	if err != nil {
		return outcome{}, err
	}
	p, s := max(a.state.Allocation.Primaries, 1), a.state.Allocation.Secondaries
	policy, err := a.createPolicy(cmd.Options)
	if err != nil {
		return outcome{}, err
	}
	if a.state.Allocation.Initial && (cmd.Topology != nil || len(policy.AllowedRegions) > 0) {
		s = 0
	}
	if p, s, err = a.policyTopology(cmd.Topology, policy, p, s); err != nil {
		return outcome{}, err
	}
	d, err := a.n.System.NewDatabase(a.state, who, p, s, policy)
	if err != nil {
		return outcome{}, err
	}
	if d.Capture, err = a.createCapture(cmd.Options); err != nil {
		return outcome{}, err
	}
	d.Language = cmd.Language
	if seed != "" {
		if err := a.fetchSeed(d, seed); err != nil {
			return outcome{}, err
		}
	}
	create := catalog.Command{CreateDatabase: d, ReplaceExisting: cmd.OrReplace}
	if a.isComposite(cmd.Name) {
		create = catalog.Command{DropComposite: who}.Then(create)
	}
	out, err := a.change(create)
	out.notes, out.database, out.wait = a.placementNotes(d, cmd.Wait), d, cmd.Wait
	return out, err
}

// fetchSeed has the seed of a new database fetched, once however often the command is
// thought out.
func (a *administration) fetchSeed(d *catalog.Database, uri string) error {
	if old := a.step.seeded; old != nil && slices.Contains(d.Founders, old.Seeder) {
		d.ID, d.Incarnation, d.Seeder = old.ID, old.Incarnation, old.Seeder
		return nil
	}
	g := a.t.Grants()
	limits := seedsource.Limits{Confined: !g.Set.DBMS("server_management"), Denied: g.Set.DeniedNetworks()}
	if limits.Confined && g.Set.DeniesAllLoads() {
		return g.MayLoad()
	}
	a.step.seeded = d
	return a.fetchSource(d, replica.Seed{URI: uri, Limits: limits})
}

// databaseOptions gives the URI of the seed that the options name, "" when they
// name none, and refuses options that nothing is done about.
func databaseOptions(e ast.Expr, params *graph.Map) (seed string, err error) {
	if e == nil {
		return "", nil
	}
	m := literal(e, params)
	if m.Kind() != graph.KindMap {
		return "", status.New(status.ArgumentError, "22N00", "The OPTIONS of a database must be a map.")
	}
	for i := range m.AsMap().Len() {
		switch k, v := m.AsMap().At(i); strings.ToLower(k) {
		case "existingdata":
			if v.Kind() != graph.KindString || !strings.EqualFold(v.AsString(), "use") {
				return "", status.New(status.ArgumentError, "22N04", "Could not create database with specified existingData '%s'. Expected 'use'.", textOf(v))
			}
		case "seeduri":
			if v.Kind() != graph.KindString || v.AsString() == "" {
				return "", status.New(status.ArgumentError, "22N04", "Could not create database with specified seedURI '%s'. Expected a URI string.", textOf(v))
			}
			seed = v.AsString()
		default:
			if policyOption(k) != "" || isCaptureOption(k) {
				continue
			}
			return "", status.New(status.ArgumentError, "22N04", "Could not create database with unrecognised option(s): '%s'. Expected 'existingData', 'seedURI', 'seedRestoreUntil', 'archiveURI', 'archiveRetention', 'archiveRecipients', "+captureOptionNames+", "+policyOptionNames+". Other ways of seeding and choosing a store format are not available.", k)
		}
	}
	return seed, nil
}

// find finds a database by name or alias, with an error when it is not there; verb is
// what was to be done to it.
func (a *administration) find(t ast.Text, verb string) (*catalog.Database, error) {
	if d := a.state.Find(a.name(t)); d != nil {
		return d, nil
	}
	if strings.EqualFold(a.name(t), "system") {
		return nil, status.New(status.UnsupportedOperation, "51N69", "The system database cannot be changed: its copies stand where the servers are.")
	}
	return nil, status.New(status.DatabaseNotFound, "22N51", "Failed to %s the specified database '%s': Database does not exist.", verb, a.name(t))
}

func (a *administration) alterDatabase(cmd *ast.AlterDatabase) (outcome, error) {
	if c, ok := a.state.Composite(a.name(cmd.Name)); ok {
		return a.alterComposite(c, cmd)
	}
	if cmd.IfExists && a.state.Find(a.name(cmd.Name)) == nil {
		return outcome{}, nil
	}
	d, err := a.find(cmd.Name, "alter")
	if err != nil {
		return outcome{}, err
	}
	capture, cmd, err := a.alterCapture(d.Capture, cmd)
	if err != nil {
		return outcome{}, err
	}
	policy, err := a.alterPolicy(d.Policy, cmd.Options)
	if err != nil {
		return outcome{}, err
	}
	p, s, err := a.policyTopology(cmd.Topology, policy, d.Primaries, d.Secondaries)
	if err != nil {
		return outcome{}, err
	}
	x := *d
	x.Capture = capture
	if cmd.Topology != nil || len(cmd.Options) > 0 {
		planned := x
		planned.Policy, x.Policy, x.Displaced = policy, policy, nil
		// A server that was lost a moment ago is not known to be away, but must not be what is left.
		if x.Voters, x.Readers, err = a.state.Allocate(&planned, p, s, a.n.Replicas.Silent(a.ctx, a.state)...); err != nil {
			x.Voters, x.Readers, err = a.state.Allocate(&planned, p, s, a.n.Unavailable(a.state)...)
		}
		if err != nil {
			return outcome{}, err
		}
		if x.Primaries, x.Secondaries = p, s; !sameServers(d.Voters, x.Voters) {
			x.Founders = nil // a server that comes back must not found the group again
		}
		if d.Offline && len(cmd.Options) > 0 && slices.ContainsFunc(d.Holders(), func(id string) bool { return x.Role(id) == "" }) {
			return outcome{}, invalidArgument("The options would move copies of database '%s', which is stopped. Start it first.", d.Name)
		}
		if err := a.checkMoves(catalog.Placement{Database: d.ID, Voters: x.Voters, Readers: x.Readers}); err != nil {
			return outcome{}, err
		}
	}
	if cmd.Access != "" {
		x.ReadOnly = cmd.Access == "READ ONLY"
	}
	if cmd.Language != 0 {
		x.Language = cmd.Language
	}
	out, err := a.alter(&x, cmd.Wait)
	if cmd.Topology != nil {
		if out.notes = a.placementNotes(&x, cmd.Wait); len(cmd.Options) == 0 && p == d.Primaries && s == d.Secondaries {
			out.notes = append(out.notes, notice.SameTopology())
		}
	}
	return out, err
}

// placementNotes are the notifications of a command that has placed a database.
func (a *administration) placementNotes(d *catalog.Database, w ast.Wait) []status.Notification {
	// In Cypher 25 the notifications of WAIT are its result, and a warning there means that a server has not caught up.
	if len(d.Holders()) == 1 && len(a.state.Servers) > 1 && (!w.Wait || a.version < 25) {
		return append(a.cordoned(), notice.SingleCopy(d.Name))
	}
	return a.cordoned()
}

func (a *administration) alter(x *catalog.Database, w ast.Wait) (outcome, error) {
	out, err := a.change(catalog.Command{AlterDatabase: x})
	out.database, out.wait = x, w
	return out, err
}

func (a *administration) setOffline(t ast.Text, w ast.Wait, offline bool) (outcome, error) {
	if c, ok := a.state.Composite(a.name(t)); ok {
		return a.setCompositeStopped(c, w, offline)
	}
	verb := "start"
	if offline {
		verb = "stop"
	}
	d, err := a.find(t, verb)
	if err != nil {
		return outcome{}, err
	}
	x := *d
	x.Offline = offline
	return a.alter(&x, w)
}

func (a *administration) dropDatabase(cmd *ast.DropDatabase) (outcome, error) {
	if c, ok := a.state.Composite(a.name(cmd.Name)); ok {
		return a.dropComposite(c, cmd)
	}
	d := a.state.Database(a.name(cmd.Name))
	switch {
	case d == nil && a.state.Aliases[strings.ToLower(a.name(cmd.Name))] != nil:
		return outcome{}, status.New(status.DatabaseNotFound, "22N51", "Failed to delete the specified database '%s': it is an alias. Drop the database by its own name.", a.name(cmd.Name))
	case d == nil && cmd.IfExists:
		return outcome{}, nil
	case d == nil:
		_, err := a.find(cmd.Name, "delete")
		return outcome{}, err
	case cmd.Composite:
		return outcome{}, status.New(invalidTarget, "42N00", "Failed to delete the specified composite database '%s': Database is not composite.", d.Name)
	case cmd.Dump:
		return outcome{}, status.New(status.UnsupportedOperation, "51N26", "DUMP DATA is not available: make a backup with 'graticule backup %s' first.", d.Name)
	}
	aliases := a.state.AliasesOf(d.Name)
	if len(aliases) > 0 && !cmd.Cascade {
		return outcome{}, hasAliases(d.Name, aliases)
	}
	out, err := a.change(catalog.Command{DropDatabase: d.Name, DropAliases: aliases})
	out.database, out.wait = d, cmd.Wait
	return out, err
}

func (a *administration) createAlias(cmd *ast.CreateAlias) (outcome, error) {
	who := a.name(cmd.Name)
	old := a.state.Aliases[strings.ToLower(who)]
	switch {
	case !a.aliasNamed(who):
		return outcome{}, status.New(status.ArgumentError, "22N05", "Alias name '%s' is invalid: a name has 1 to 65 characters (letters, digits, dots, dashes, underscores), begins with a letter, and does not begin with 'system'.", who)
	case cmd.Remote:
		return outcome{}, status.New(status.UnsupportedOperation, "51N26", "Aliases of databases in other clusters are not available.")
	case cmd.OrReplace && cmd.IfNotExists:
		return outcome{}, status.New(status.SyntaxError, "42N14", "Failed to create the specified database alias '%s': cannot have both `OR REPLACE` and `IF NOT EXISTS`.", who)
	case cmd.IfNotExists && (old != nil || a.state.Database(who) != nil || a.isComposite(cmd.Name)):
		return outcome{}, nil
	case a.state.Database(who) != nil || a.isComposite(cmd.Name):
		return outcome{}, status.New("Neo.ClientError.Database.ExistingDatabaseFound", "42N11", "Failed to create the specified database alias '%s': Database exists with that name.", who)
	case old != nil && !cmd.OrReplace:
		return outcome{}, status.New("Neo.ClientError.Database.ExistingAliasFound", "42N11", "Failed to create the specified database alias '%s': Database alias already exists.", who)
	}
	composite, _ := a.state.Namespace(who)
	return a.putAlias("create", &catalog.Alias{Name: strings.ToLower(who), Composite: composite.Name}, &cmd.Target, cmd.Properties)
}

// putAlias completes an alias and writes it.
func (a *administration) putAlias(verb string, alias *catalog.Alias, target *ast.Text, properties ast.Expr) (outcome, error) {
	if target != nil {
		d := a.state.Database(a.name(*target))
		switch {
		case a.isComposite(*target):
			return outcome{}, status.New(invalidTarget, "42NA6", "Failed to %s the specified database alias '%s': Database '%s' is composite.", verb, alias.Name, a.name(*target))
		case a.state.Aliases[strings.ToLower(a.name(*target))] != nil:
			return outcome{}, status.New(status.DatabaseNotFound, "22N51", "Failed to %s the specified database alias '%s': Target database '%s' is an alias itself.", verb, alias.Name, a.name(*target))
		case d == nil:
			return outcome{}, status.New(status.DatabaseNotFound, "22N51", "Failed to %s the specified database alias '%s': Target database '%s' does not exist.", verb, alias.Name, a.name(*target))
		}
		alias.Target = d.Name
	}
	if properties != nil {
		v := literal(properties, a.params)
		if v.Kind() != graph.KindMap {
			return outcome{}, status.New(status.ArgumentError, "22N00", "The PROPERTIES of an alias must be a map.")
		}
		alias.Properties = peer.Encoding.Append(nil, v)
	}
	return a.change(catalog.Command{PutAlias: alias})
}

func (a *administration) alterAlias(cmd *ast.AlterAlias) (outcome, error) {
	old := a.state.Aliases[strings.ToLower(a.name(cmd.Name))]
	switch {
	case old == nil && cmd.IfExists:
		return outcome{}, nil
	case old == nil:
		return outcome{}, status.New(status.DatabaseNotFound, "22N51", "Failed to alter the specified database alias '%s': Database alias does not exist.", a.name(cmd.Name))
	case cmd.Remote:
		return outcome{}, status.New(status.UnsupportedOperation, "51N26", "Aliases of databases in other clusters are not available.")
	}
	alias := *old
	return a.putAlias("alter", &alias, cmd.Target, cmd.Properties)
}

func (a *administration) dropAlias(cmd *ast.DropAlias) (outcome, error) {
	who := a.name(cmd.Name)
	switch {
	case a.state.Aliases[strings.ToLower(who)] != nil:
		return a.change(catalog.Command{DropAliases: []string{who}})
	case cmd.IfExists:
		return outcome{}, nil
	}
	return outcome{}, status.New(status.DatabaseNotFound, "22N51", "Failed to delete the specified database alias '%s': Database alias does not exist.", who)
}

// Topology limits of one database.
const (
	primariesMax   = 11
	secondariesMax = 20
)

func topology(t *ast.Topology, params *graph.Map, p, s int) (int, int, error) {
	if t == nil {
		return p, s, nil
	}
	number := func(e ast.Expr, low, high int, code, what string) (int, error) {
		v := literal(e, params)
		if v.Kind() != graph.KindInt || v.AsInt() < int64(low) || v.AsInt() > int64(high) {
			return 0, status.New(status.ArgumentError, code, "A topology has %d to %d %s, not %s.", low, high, what, textOf(v))
		}
		return int(v.AsInt()), nil
	}
	var err error
	if t.Primaries != nil {
		if p, err = number(t.Primaries, 1, primariesMax, "51N52", "primaries"); err != nil {
			return 0, 0, err
		}
	}
	if t.Secondaries == nil {
		return p, 0, nil
	}
	s, err = number(t.Secondaries, 0, secondariesMax, "51N53", "secondaries")
	return p, s, err
}

// wait waits until all servers have brought a database to what is wanted, or have closed
// it when it was dropped. For that the transaction has to commit, as in Neo4j; what comes
// after is in one of its own.
func (c *commander) wait(ctx context.Context, d *catalog.Database, w ast.Wait) ([]arrival, error) {
	n := c.n
	until, err := c.beginWait(ctx, w)
	if err != nil {
		return nil, err
	}
	for {
		state, _ := n.Catalog.State()
		now := state.ByID(d.ID)
		if now.ID != "" {
			d = now
		}
		st := n.Replicas.Statuses(ctx)
		var arrivals []arrival
		all := true
		for _, h := range d.Holders() {
			c, open := st[h][d.ID]
			ok := !open
			if now.ID != "" && !d.Offline {
				ok = c.Applied > 0 && !c.Copying.Active && c.Status != "starting" // it has the first state, with its indexes
			}
			all = all && ok
			a := arrival{name: h, answers: st[h] != nil, there: ok}
			if srv := state.Servers[h]; srv != nil {
				a.name, a.address = srv.Name, srv.Bolt
			}
			arrivals = append(arrivals, a)
		}
		if all || time.Now().After(until) {
			return arrivals, nil
		}
		if !local.Sleep(ctx, local.DutyInterval) {
			return nil, context.Cause(ctx)
		}
	}
}

// beginWait commits the transaction and returns the deadline of WAIT.
func (c *commander) beginWait(ctx context.Context, w ast.Wait) (time.Time, error) {
	if c.t.Draft() != nil {
		if err := c.t.Draft().commit(ctx, c); err != nil {
			return time.Time{}, adminFailure(err)
		}
	}
	limit := 300 * time.Second
	if w.Seconds > 0 {
		limit = time.Duration(w.Seconds) * time.Second
	}
	return time.Now().Add(limit), nil
}

// arrival tells whether a server has done what WAIT waits for.
type arrival struct {
	name, address  string
	answers, there bool
}

// tell adds to the outcome of a command what WAIT waited for: rows, or since Cypher 25 notifications.
func (o *outcome) tell(arrivals []arrival, version int) {
	if version < 25 {
		o.columns = []string{"address", "state", "message", "success"}
	}
	for _, a := range arrivals {
		text, message := "CaughtUp", "caught up"
		if !a.there {
			text, message = "CatchingUp", "still catching up"
		}
		switch {
		case version < 25:
			o.rows = append(o.rows, []graph.Value{textOrNull(a.address), graph.String(text), graph.String(message), graph.Bool(a.there)})
		case a.there:
			o.notes = append(o.notes, notice.ServerCaughtUp(a.name, a.address))
		case a.answers:
			o.notes = append(o.notes, notice.ServerCatchingUp(a.name, a.address))
		default:
			o.notes = append(o.notes, notice.ServerNotAvailable(a.name))
		}
	}
}
