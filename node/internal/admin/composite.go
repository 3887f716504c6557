package admin

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/replication"
	"graticule/status"
)

const (
	existingDatabase = "Neo.ClientError.Database.ExistingDatabaseFound"
	existingAlias    = "Neo.ClientError.Database.ExistingAliasFound"
	invalidTarget    = "Neo.ClientError.Statement.InvalidTargetDatabaseError"

	// constituentNameMax limits the characters of a constituent's name after its composite's.
	constituentNameMax = 65
)

// isComposite tells whether a command names a composite database.
func (a *administration) isComposite(t ast.Text) bool {
	_, ok := a.state.Composite(a.name(t))
	return ok
}

// createComposite executes CREATE COMPOSITE DATABASE once the name is known to be free or replaceable.
func (a *administration) createComposite(cmd *ast.CreateDatabase) (outcome, error) {
	who := strings.ToLower(a.name(cmd.Name))
	if err := a.state.Require(replication.Level3, "a composite database"); err != nil {
		return outcome{}, err
	}
	if cmd.Topology != nil {
		return outcome{}, status.New(status.SyntaxError, "42001",
			"Invalid input 'TOPOLOGY': a composite database stores nothing, and every server hosts it.")
	}
	if cmd.Options != nil {
		if m := literal(cmd.Options, a.params); m.Kind() != graph.KindMap || m.AsMap().Len() > 0 {
			return outcome{}, status.New(status.ArgumentError, "22N04",
				"Could not create composite database with specified options %s: it takes none.", textOf(m))
		}
	}
	if other := a.state.Within(who); other != "" {
		return outcome{}, ambiguousName(who, other)
	}
	now := time.Now().UnixNano()
	created := catalog.Composite{ID: local.NewUUID(), Name: who, Language: cmd.Language, Created: now, LastStart: now}
	c := catalog.Command{PutComposite: &created}
	if old := a.state.Database(who); old != nil {
		c.DropDatabase = old.Name
	}
	out, err := a.change(c)
	out.database, out.wait, out.everywhere = created.Definition(), cmd.Wait, true
	return out, err
}

// checkCompositeNames refuses to create a database whose name lies in a composite's namespace, and a replacement that
// would leave aliases without their composite or their target.
func (a *administration) checkCompositeNames(cmd *ast.CreateDatabase) error {
	who := a.name(cmd.Name)
	if c, ok := a.state.Namespace(who); ok {
		return ambiguousName(who, c.Name)
	}
	aliases := constituentNames(a.state, who)
	if cmd.Composite {
		aliases = append(aliases, a.state.AliasesOf(who)...)
	}
	if len(aliases) > 0 {
		return hasAliases(who, aliases)
	}
	return nil
}

func ambiguousName(name, other string) error {
	return status.New(existingDatabase, "42N87",
		"Cannot create database '%s' because another database '%s' exists with an ambiguous name.", name, other)
}

func hasAliases(database string, aliases []string) error {
	return status.New("Neo.DatabaseError.Statement.ExecutionFailed", "42N82",
		"Failed to delete the specified database '%s': Database has one or more aliases. "+
			"Drop the aliases '%s' before dropping the database, or add CASCADE ALIASES.",
		database, strings.Join(aliases, "', '"))
}

func constituentNames(s *catalog.State, composite string) []string {
	var names []string
	for _, alias := range s.Constituents(composite) {
		names = append(names, alias.Name)
	}
	return names
}

func (a *administration) alterComposite(c catalog.Composite, cmd *ast.AlterDatabase) (outcome, error) {
	if cmd.Access != "" || cmd.Topology != nil || len(cmd.Options) > 0 {
		return outcome{}, status.New(invalidTarget, "42N90",
			"Failed to alter the specified database '%s': Composite databases cannot be altered, "+
				"except for their default language.", c.Name)
	}
	c.Language = cmd.Language
	return a.putComposite(c, cmd.Wait)
}

func (a *administration) setCompositeStopped(c catalog.Composite, w ast.Wait, stopped bool) (outcome, error) {
	switch {
	case c.Stopped == stopped:
	case stopped:
		c.LastStop = time.Now().UnixNano()
	default:
		c.LastStart = time.Now().UnixNano()
	}
	c.Stopped = stopped
	return a.putComposite(c, w)
}

func (a *administration) putComposite(c catalog.Composite, w ast.Wait) (outcome, error) {
	out, err := a.change(catalog.Command{PutComposite: &c})
	out.database, out.wait, out.everywhere = c.Definition(), w, true
	return out, err
}

// dropComposite never drops the targets of the constituents. DUMP DATA has nothing to dump.
func (a *administration) dropComposite(c catalog.Composite, cmd *ast.DropDatabase) (outcome, error) {
	aliases := constituentNames(a.state, c.Name)
	if len(aliases) > 0 && !cmd.Cascade {
		return outcome{}, hasAliases(c.Name, aliases)
	}
	out, err := a.change(catalog.Command{DropComposite: c.Name, DropAliases: aliases})
	out.database, out.wait, out.everywhere = c.Definition(), cmd.Wait, true
	return out, err
}

// aliasNamed tells whether an alias may have a name. A constituent's own part is freer than a plain alias.
func (a *administration) aliasNamed(name string) bool {
	c, ok := a.state.Namespace(name)
	if !ok {
		return aliasName.MatchString(name) && !strings.HasPrefix(strings.ToLower(name), "system")
	}
	own := strings.TrimPrefix(strings.ToLower(name), c.Name+".")
	return own != "" && utf8.RuneCountInString(own) <= constituentNameMax && utf8.ValidString(name) &&
		!strings.HasSuffix(own, ".") && !strings.ContainsFunc(own, unicode.IsControl)
}

// compositeActions returns the DBMS privileges that a command about a composite database needs, and nil for any other
// command.
func (a *administration) compositeActions(cmd ast.Command) []string {
	switch cmd := cmd.(type) {
	case *ast.CreateDatabase:
		replacesStandard := cmd.OrReplace && a.state.Database(a.name(cmd.Name)) != nil
		switch {
		case cmd.Composite && replacesStandard:
			return []string{"create_composite_database", "drop_database"}
		case cmd.Composite && cmd.OrReplace:
			return []string{"create_composite_database", "drop_composite_database"}
		case cmd.Composite:
			return []string{"create_composite_database"}
		case cmd.OrReplace && a.isComposite(cmd.Name):
			return []string{"create_database", "drop_composite_database"}
		}
	case *ast.AlterDatabase:
		if a.isComposite(cmd.Name) {
			return []string{"alter_composite_database"}
		}
	case *ast.DropDatabase:
		if cmd.Composite || a.isComposite(cmd.Name) {
			actions := []string{"drop_composite_database"}
			if cmd.Cascade {
				actions = append(actions, "drop_alias")
			}
			return actions
		}
	}
	return nil
}

// hostingComposites adds the composites that run to the sorted names of what a server hosts.
func hostingComposites(s *catalog.State, hosting []string) []string {
	for _, c := range s.Composites {
		if !c.Stopped {
			hosting = append(hosting, c.Name)
		}
	}
	slices.Sort(hosting)
	return hosting
}
