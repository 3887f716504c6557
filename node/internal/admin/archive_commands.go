package admin

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/graph"
	"graticule/node/internal/archiver"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/replication/archive"
	"graticule/status"
)

const (
	// archiveWait is how long a command waits for an archive to catch up. It goes on without it.
	archiveWait = 10 * time.Second
	// checkWait is how long a command waits for the answer of a new archive's bucket.
	checkWait = 20 * time.Second
)

// archiving is what a step remembers of archives.
type archiving struct {
	seed     replica.Seed // what the options add to the seedURI
	seedURI  string
	source   *archiver.Source // of the archive there
	restored *archive.Result
	checked  bool // the location is free and writable

	flushed     string // id of the database whose archive was waited for
	caughtUp    bool
	weighed     string // id of the database that refuseLoss has passed
	acceptsLoss bool
	behind      []status.Notification
}

// mayArchive refuses a feature to those who may not use the server's credentials, and below its format level.
func (a *administration) mayArchive(feature string) error {
	if g := a.t.Grants(); g.Set != nil {
		if err := g.DBMS("server_management"); err != nil {
			return err
		}
	}
	return a.state.Require(replication.Level3, feature)
}

// createWithArchives is createDatabase with the options about archives.
func (a *administration) createWithArchives(cmd *ast.CreateDatabase) (outcome, error) {
	plain, given, others := *cmd, map[string]graph.Value{}, graph.NewMap(0)
	seed, seeded := "", false
	options := literal(cmd.Options, a.params)
	for i := 0; options.Kind() == graph.KindMap && i < options.AsMap().Len(); i++ {
		key, v := options.AsMap().At(i)
		if strings.EqualFold(key, "seedURI") {
			seed, seeded = textOf(v), true
		}
		if archiveOption(key) != "" {
			given[archiveOption(key)] = v
		} else {
			others.Put(key, v)
		}
	}
	old := a.state.Database(a.name(cmd.Name))
	var config catalog.Archive
	var standby catalog.Standby
	var err error
	if len(given) > 0 || cmd.Replica {
		if config, standby, err = a.readCreateOptions(cmd, given, seeded); err != nil {
			return outcome{}, err
		}
		plain.Options = &ast.Literal{Value: graph.MapOf(others)}
	}
	if cmd.Replica {
		seed = standby.PullURI
		others.Put("seedURI", graph.String(seed))
	}
	var h inheritance
	if old == nil || cmd.OrReplace {
		if err := a.checkSuccessor(config.URI, old); err != nil { // before a restore, which takes long
			return outcome{}, err
		}
		if seed != "" && !cmd.Composite {
			h = inherit(a.describe(seed).Settings, old, regions(a.state))
			if len(h.triggers) > 0 && plain.Language == 0 { // which they are written in
				plain.Language = old.Language
			}
			a.inheritOptions(&plain, others, &h)
		} else if old != nil && config.URI != "" { // it has no data yet, but would have it archived in plain text
			h.Recipients, h.Retention = old.Archive.Recipients, old.Archive.Retention
		}
	}
	out, err := a.createDatabase(&plain)
	if err == nil && cmd.OrReplace {
		err = a.refuseLoss(old, "replace", remedyOption)
	}
	if d := out.database; err == nil && d != nil && !cmd.Composite { // which the command points to
		if d.Archive, d.Triggers = a.inheritArchive(config, given, &h), h.triggers; cmd.Replica {
			standby.History = a.step.archiving.restored.Owner.History
			d.Standby, d.ReadOnly = standby, true
		}
		out.awaitsArchive = config.URI != "" && (cmd.Wait.Wait || d.Seeder != "")
		out.notes = append(out.notes, a.restoreNotes(d.Name, h.dropped)...)
	}
	return out, err
}

func (a *administration) readCreateOptions(
	cmd *ast.CreateDatabase, given map[string]graph.Value, seeded bool,
) (config catalog.Archive, standby catalog.Standby, err error) {
	if err := a.mayArchive("an archive"); err != nil {
		return config, standby, err
	}
	until, limited := given[optionUntil]
	_, configured := given[optionReplica]
	accept, decided := given[optionAcceptLoss]
	a.step.archiving.acceptsLoss = accept.Kind() == graph.KindBool && accept.AsBool()
	seed := &a.step.archiving.seed
	switch {
	case decided && accept.Kind() != graph.KindBool:
		err = invalidArgument("'%s' must be true or false, not %s.", optionAcceptLoss, textOf(accept))
	case cmd.Composite:
		err = invalidArgument("A composite database has no data to archive or restore. Give the options to its constituents.")
	case cmd.Replica && (seeded || limited):
		err = invalidArgument("A replica database begins with the archive that it follows, and takes no 'seedURI' or '%s'.", optionUntil)
	case cmd.Replica:
		standby, err = replicaOption(given[optionReplica])
		seed.Standby, seed.Remote = true, standby.Remote
	case configured:
		err = invalidArgument("'%s' is an option of CREATE REPLICA DATABASE.", optionReplica)
	case limited && !seeded:
		err = invalidArgument("'%s' needs a 'seedURI' that names an archive.", optionUntil)
	case limited:
		seed.Until, err = untilOption(until)
	}
	if err == nil {
		config, err = withArchiveOptions(config, given)
	}
	return config, standby, err
}

// checkLocation refuses a URI that belongs to another database than the one with an id, or that cannot be written.
func (a *administration) checkLocation(uri, id string, owner archive.Owner) error {
	if uri == "" {
		return nil
	}
	for _, d := range append(a.state.Sorted(), systemDefinition(a.state)) {
		if d.ID != id && d.Archive.URI == uri {
			return invalidArgument("'%s' is the archive of database '%s'; each history needs a location of its own.", uri, d.Name)
		}
	}
	if a.step.archiving.checked {
		return nil
	}
	ctx, cancel := context.WithTimeout(a.ctx, checkWait)
	defer cancel()
	if err := a.n.Archives.Check(ctx, uri, owner); err != nil {
		return invalidArgument("'%s' cannot be used: %v.", optionArchive, err)
	}
	a.step.archiving.checked = true
	return nil
}

// checkSuccessor is checkLocation for a new database, whose history no archive holds. It may take over the URI of a
// standby that it replaces, which has never written there.
func (a *administration) checkSuccessor(uri string, replaced *catalog.Database) error {
	id := ""
	if replaced != nil && replaced.IsStandby() {
		id = replaced.ID
	}
	return a.checkLocation(uri, id, archive.Owner{History: "new"})
}

// systemDefinition describes the system database as far as its archive goes.
func systemDefinition(state *catalog.State) *catalog.Database {
	return &catalog.Database{ID: local.SystemGroup, Name: local.SystemGroup, Archive: state.SystemArchive}
}

// alterWithArchives is alterDatabase with the options about archives.
func (a *administration) alterWithArchives(cmd *ast.AlterDatabase) (outcome, error) {
	plain := *cmd
	mine := func(o ast.DatabaseOption) bool { return archiveOption(o.Key) != "" }
	plain.Options = slices.DeleteFunc(slices.Clone(cmd.Options), mine)
	options := slices.DeleteFunc(slices.Clone(cmd.Options), func(o ast.DatabaseOption) bool { return !mine(o) })
	if len(options) > 0 {
		if err := a.mayArchive("an archive"); err != nil {
			return outcome{}, err
		}
		alone := len(plain.Options) == 0 && cmd.Topology == nil && cmd.Access == "" && cmd.Language == 0
		if alone && strings.EqualFold(a.name(cmd.Name), local.SystemGroup) {
			owner := archiver.SystemOwner(a.state.ClusterAs(a.n.CloneName))
			config, notes, err := a.alterArchive(systemDefinition(a.state), owner, options)
			if err != nil {
				return outcome{}, err
			}
			out, err := a.change(catalog.Command{SystemArchive: &config})
			out.notes = notes
			return out, err
		}
		if a.isComposite(cmd.Name) {
			return outcome{}, invalidArgument("A composite database has no data to archive. Give the options to its constituents.")
		}
	}
	out, err := a.alterDatabase(&plain)
	d := out.database // which the command points to
	if err != nil || d == nil || out.everywhere {
		return out, err
	}
	if d.IsStandby() && !d.ReadOnly {
		return outcome{}, invalidArgument("Database '%s' is a replica database. dbms.promoteReplicaDatabase makes it writable.", d.Name)
	}
	before := d.Archive.URI
	config, notes, err := a.alterArchive(d, a.ownerOf(d), options)
	if err != nil {
		return outcome{}, err
	}
	d.Archive, out.notes = config, append(out.notes, notes...)
	a.keepTriggerLanguages(d)
	a.reseal(d)
	out.fences = cmd.Access == "READ ONLY"
	out.awaitsArchive = d.Archive.URI != before || cmd.Access == "READ ONLY"
	return out, nil
}

// alterArchive applies SET OPTION and REMOVE OPTION. Each changes only the option that it names.
func (a *administration) alterArchive(
	d *catalog.Database, owner archive.Owner, options []ast.DatabaseOption,
) (config catalog.Archive, notes []status.Notification, err error) {
	config = d.Archive
	given, decidesEncryption := map[string]graph.Value{}, false
	for _, o := range options {
		name := archiveOption(o.Key)
		decidesEncryption = decidesEncryption || name == optionRecipients
		switch {
		case name == optionUntil || name == optionReplica || name == optionAcceptLoss:
			return config, nil, invalidArgument("'%s' can only be given when a database is created.", name)
		case o.Value != nil:
			given[name] = literal(o.Value, a.params)
		case name == optionArchive:
			config.URI, config.Begun = "", false
		case name == optionRetention:
			config.Retention = 0
		default:
			config.Recipients = nil
		}
	}
	if config, err = withArchiveOptions(config, given); err != nil || config.URI == d.Archive.URI {
		return config, nil, err
	}
	if config, dropped := a.withoutDormant(config); len(dropped) > 0 {
		return config, a.restoreNotes(d.Name, dropped), nil
	}
	err = a.checkLocation(config.URI, d.ID, owner)
	if err == nil && config.URI != "" && len(config.Recipients) == 0 && !decidesEncryption && a.describe(config.URI).Encrypted {
		err = invalidArgument("The archive at '%s' is encrypted. Set '%s' with it, or set that to [] to go on in plain text.",
			config.URI, optionRecipients)
	}
	return config, nil, err
}

// archivesNow reports whether a database has an uploader.
func archivesNow(d *catalog.Database) bool {
	return d != nil && d.Archive.URI != "" && !d.IsStandby() && !d.Offline
}

// fetchSource has a seed fetched, with what the options say of archives.
func (a *administration) fetchSource(d *catalog.Database, seed replica.Seed) (err error) {
	if uri, err := archiveURI("seedURI", graph.String(seed.URI)); err == nil && !seed.Confined {
		a.step.archiving.seedURI = uri
		for _, source := range a.state.Databases {
			if source.Archive.URI == uri {
				a.flushOnce(source)
			}
		}
	}
	more := a.step.archiving.seed
	seed.Until, seed.Standby, seed.Remote = more.Until, more.Standby, more.Remote
	seed.Barred = a.t.Grants().BarredSeeds(d.Name)
	a.step.archiving.restored, err = a.n.Replicas.FetchSeed(a.ctx, a.state, d, seed)
	return err
}

// awaitArchive lets a committed command return only when what follows it is restorable, and when a database that it
// made read-only has its last commit in the archive. The notes say if that took too long.
func (c *commander) awaitArchive(ctx context.Context, id string) []status.Notification {
	state, _ := c.n.Catalog.State()
	d := state.ByID(id)
	if draft := c.t.Draft(); draft != nil && len(draft.steps) > 0 || !archivesNow(d) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, archiveWait)
	defer cancel()
	if _, err := c.n.Archives.Await(ctx, d, d.ReadOnly); err != nil {
		return []status.Notification{notice.ArchiveBehind(d.Name, err.Error())}
	}
	return nil
}

// awaitArchivesOf is awaitArchive for the steps of an explicit transaction, whose commit can carry no notification. A
// switchover relies on READ ONLY, so there the delay is an error; otherwise the archive's status tells of it.
func (c *commander) awaitArchivesOf(ctx context.Context, steps []*step) error {
	for _, s := range steps {
		if !s.out.awaitsArchive {
			continue
		}
		for _, note := range c.awaitArchive(ctx, s.out.database.ID) {
			if s.out.database.ReadOnly {
				return status.New(status.DatabaseUnavailable, "08N09",
					"The commands are stored, but READ ONLY is not confirmed. %s Run the command again.", note.Description)
			}
			c.n.Log.Warn("an archive is behind after a command", "detail", note.Description)
		}
	}
	return nil
}

// recreateWithArchives is anew with the options about archives. The new database is another history, so it needs
// another location. Without one it keeps the old, whose refusal raises the alert.
func (a *administration) recreateWithArchives(name string, options *graph.Map) (*catalog.Database, []status.Notification, error) {
	given, others := map[string]graph.Value{}, graph.NewMap(0)
	for i := range options.Len() {
		if key, v := options.At(i); archiveOption(key) == key && key != optionReplica {
			given[key] = v
		} else {
			others.Put(key, v)
		}
	}
	old := a.state.Find(name)
	config := cmp.Or(old, &catalog.Database{}).Archive
	config.Begun = false
	_, seeded := others.Get("seedURI")
	_, moved := given[optionArchive]
	if len(given) > 0 {
		once := maps.Clone(given)
		maps.DeleteFunc(once, func(key string, _ graph.Value) bool { return key != optionUntil && key != optionAcceptLoss })
		_, _, err := a.readCreateOptions(&ast.CreateDatabase{}, once, seeded)
		if err == nil {
			config, err = withArchiveOptions(config, given)
		}
		if moved && err == nil {
			err = a.checkSuccessor(config.URI, old)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	d, err := a.anew(name, others)
	if err == nil && seeded { // a copy of a replica has all that the archive has
		err = a.refuseLoss(old, "recreate", remedyOption)
	}
	if err != nil {
		return nil, nil, err
	}
	var h inheritance
	if old.IsStandby() {
		h.dropped = append(h.dropped, optionReplica+", so that it no longer follows "+old.Standby.PullURI)
	} else if config.URI != "" && !moved {
		h.dropped = append(h.dropped, "its archive: it has a new history now, which needs a new "+optionArchive+" to be archived")
	}
	d.Archive = a.inheritArchive(config, given, &h)
	a.reseal(d)
	return d, append(a.restoreNotes(d.Name, h.dropped), a.step.archiving.behind...), nil
}
