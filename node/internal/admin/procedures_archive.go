package admin

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/graph/temporal"
	"graticule/node/internal/archiver"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/node/internal/standby"
	"graticule/replication/archive"
	"graticule/status"
)

// Archives is the part of archiver.Service that this package calls.
type Archives interface {
	Await(ctx context.Context, def *catalog.Database, flush bool) (archived uint64, err error)
	Check(ctx context.Context, uri string, owner archive.Owner) error
	Describe(ctx context.Context, uri string) (archiver.Source, error)
	End(ctx context.Context, def *catalog.Database) (uint64, error)
	Restores(ctx context.Context) map[string][]replica.Restoring
	Statuses(ctx context.Context) map[string]archiver.Status
}

// Standbys is the part of standby.Service that this package calls.
type Standbys interface {
	Promote(ctx context.Context, def *catalog.Database, p standby.Promotion) (standby.Promoted, error)
	Statuses(ctx context.Context) map[string]standby.Status
}

// The timeout of dbms.archive.flush, in seconds.
const (
	flushWaitDefault = 60
	flushWaitMax     = 24 * 60 * 60
)

// ArchiveProcedures are those about archives, restores and standbys.
func (n *Service) ArchiveProcedures() []*exec.Procedure {
	declare := func(signature, description string, run func(*commander, context.Context, []graph.Value) ([][]graph.Value, error)) *exec.Procedure {
		return exec.Declare("DBMS", signature, description, func(c *exec.ProcedureContext, args []graph.Value) ([][]graph.Value, error) {
			return run(&commander{n, c.Server.(Caller)}, c.Context, args)
		}).ForAdmins()
	}
	return []*exec.Procedure{
		declare("dbms.archive.status() :: (database :: STRING, uri :: STRING, uploader :: STRING, restorable :: BOOLEAN, "+
			"firstTxn :: INTEGER, firstTime :: ZONED DATETIME, lastTxn :: INTEGER, lastTime :: ZONED DATETIME, lagSeconds :: FLOAT, "+
			"gaps :: LIST<STRING>, encrypted :: BOOLEAN, error :: STRING)",
			"Lists the archives of this cluster with what can be restored from them, and their lag.", (*commander).archiveStatus),
		declare("dbms.archive.flush(database :: STRING, timeoutSeconds = 60 :: INTEGER) :: (lastTxn :: INTEGER)",
			"Waits until all commits so far can be restored from the archive of a database.", (*commander).flushArchive),
		declare("dbms.archive.restores() :: (database :: STRING, uri :: STRING, server :: STRING, bytes :: INTEGER, "+
			"totalBytes :: INTEGER, txn :: INTEGER, progress :: STRING)",
			"Lists the restores from archives that are under way.", (*commander).restores),
		declare("dbms.archive.standbys() :: (database :: STRING, pullURI :: STRING, lastCommittedTxn :: INTEGER, "+
			"lastCommitTime :: ZONED DATETIME, sourceReadOnly :: BOOLEAN, lagTxns :: INTEGER, lagSeconds :: FLOAT, error :: STRING)",
			"Lists the replica databases with the last transaction of the source that each has, and their lag.", (*commander).standbys),
		declare("dbms.promoteReplicaDatabase(database :: STRING, options = {} :: MAP) :: (database :: STRING, "+
			"lastCommittedTxn :: INTEGER, lastCommitTime :: ZONED DATETIME, sourceReadOnly :: BOOLEAN, warnings :: LIST<STRING>)",
			"Makes a replica database writable, for good, and reports the last transaction of its source that it has.", (*commander).promote),
	}
}

func timeOrNull(t time.Time) graph.Value {
	if t.IsZero() {
		return graph.Null
	}
	return temporal.FromTime(t.UTC())
}

func seconds(d time.Duration) graph.Value { return graph.Float(d.Round(time.Millisecond).Seconds()) }

// archiveProblem returns what keeps an archive from being written, or "".
func archiveProblem(d *catalog.Database, st archiver.Status) string {
	switch {
	case d.IsStandby():
		return "it begins when the database is promoted"
	case d.Offline:
		return "the database is stopped"
	case !st.Heard:
		return "no replica uploads"
	}
	return st.Error
}

func (c *commander) archiveStatus(ctx context.Context, _ []graph.Value) (rows [][]graph.Value, _ error) {
	c.n.System.CatchUp(ctx)
	state, statuses := c.view(), c.n.Archives.Statuses(ctx)
	for _, d := range append(state.Sorted(), systemDefinition(state)) {
		if d.Archive.URI == "" {
			continue
		}
		st := statuses[d.ID]
		if st.URI != d.Archive.URI {
			st = archiver.Status{}
		}
		uploader, first, last, lag := graph.Null, graph.Null, graph.Null, graph.Null
		if st.Heard {
			uploader = graph.String(state.ServerName(st.Server))
		}
		if !st.From.IsZero() {
			first = graph.Int(int64(st.First))
		}
		if st.Started {
			last = graph.Int(int64(st.Archived))
		}
		if st.URI != "" {
			lag = seconds(st.Lag)
		}
		var gaps []string
		for _, gap := range st.Gaps {
			gaps = append(gaps, fmt.Sprintf("%d-%d", gap.First, gap.Last))
		}
		rows = append(rows, []graph.Value{
			graph.String(d.Name), graph.String(d.Archive.URI), uploader, graph.Bool(st.Restorable), first, timeOrNull(st.From),
			last, timeOrNull(st.Until), lag, graph.Strings(gaps), graph.Bool(len(d.Archive.Recipients) > 0),
			textOrNull(cmp.Or(archiveProblem(d, st), st.Warning, fenceMessage(d))),
		})
	}
	return rows, nil
}

func (c *commander) existing(ctx context.Context, name graph.Value) (*catalog.Database, error) {
	c.n.System.CatchUp(ctx)
	state, _ := c.n.Catalog.State()
	if d := state.Find(textOf(name)); d != nil && name.Kind() == graph.KindString {
		return d, nil
	}
	if strings.EqualFold(textOf(name), local.SystemGroup) {
		return nil, invalidArgument("The procedure does not apply to the system database.")
	}
	return nil, status.New(status.DatabaseNotFound, "22N51", "Database '%s' does not exist.", textOf(name))
}

func (c *commander) flushArchive(ctx context.Context, args []graph.Value) ([][]graph.Value, error) {
	timeout := args[1]
	if timeout.IsNull() { // also when it is left out
		timeout = graph.Int(flushWaitDefault)
	}
	d, err := c.existing(ctx, args[0])
	switch {
	case err != nil:
		return nil, err
	case timeout.Kind() != graph.KindInt || timeout.AsInt() < 1 || timeout.AsInt() > flushWaitMax:
		return nil, invalidArgument("The timeout must be from 1 to %d seconds.", flushWaitMax)
	case !archivesNow(d):
		return nil, invalidArgument("Database '%s' is not being archived: it has no '%s', is stopped, or is a replica database.",
			d.Name, optionArchive)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(timeout.AsInt())*time.Second)
	defer cancel()
	archived, err := c.n.Archives.Await(ctx, d, true)
	if err != nil {
		return nil, status.New(status.ExecutionFailed, "50N42", "The archive of database '%s' has not caught up: %v.", d.Name, err)
	}
	return [][]graph.Value{{graph.Int(int64(archived))}}, nil
}

func (c *commander) restores(ctx context.Context, _ []graph.Value) (rows [][]graph.Value, _ error) {
	for server, restores := range c.n.Archives.Restores(ctx) {
		for _, r := range restores {
			rows = append(rows, []graph.Value{
				graph.String(r.Database), graph.String(r.URI), graph.String(c.view().ServerName(server)),
				graph.Int(r.Bytes), graph.Int(r.TotalBytes), graph.Int(int64(r.Txn)), graph.String(r.String()),
			})
		}
	}
	SortByFirst(rows)
	return rows, nil
}

func (c *commander) standbys(ctx context.Context, _ []graph.Value) (rows [][]graph.Value, _ error) {
	c.n.System.CatchUp(ctx)
	statuses := c.n.Standbys.Statuses(ctx)
	for _, d := range c.view().Sorted() {
		if !d.IsStandby() {
			continue
		}
		row := []graph.Value{graph.String(d.Name), graph.String(d.Standby.PullURI)}
		if st, led := statuses[d.ID]; led {
			row = append(row, graph.Int(int64(st.Txn)), timeOrNull(st.Time), graph.Bool(st.Sealed),
				graph.Int(int64(st.Archived-st.Txn)), seconds(st.Lag), textOrNull(st.Error))
		} else {
			row = append(row, graph.Null, graph.Null, graph.Null, graph.Null, graph.Null, graph.String("it has no leader"))
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// promote ends the mirroring in the database's log, which cannot be undone, and then changes the catalog.
func (c *commander) promote(ctx context.Context, args []graph.Value) ([][]graph.Value, error) {
	d, err := c.existing(ctx, args[0])
	if err != nil {
		return nil, err
	}
	how, topology, err := promotionOptions(args[1])
	if err != nil {
		return nil, err
	}
	a := &administration{commander: c, ctx: ctx, state: c.view()}
	if err := a.mayArchive("a replica database"); err != nil {
		return nil, err
	}
	if _, err := a.promoted(d.ID, d.Name, topology); err != nil {
		return nil, adminFailure(err)
	}
	c.t.DisableReplay()
	at, err := c.n.Standbys.Promote(ctx, d, how)
	if err == failure.ErrNoLeader || ctx.Err() != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	} else if err != nil {
		return nil, status.New(status.ExecutionFailed, "50N42", "Database '%s' was not promoted: %v.", d.Name, err)
	}
	_, err = c.carryOut(ctx, func(a *administration) (outcome, error) {
		x, err := a.promoted(d.ID, d.Name, topology)
		if err != nil {
			return outcome{}, err
		}
		return a.change(catalog.Command{AlterDatabase: x})
	})
	if err == nil && c.t.Draft() != nil { // as with WAIT: a rollback could not undo the rest
		err = c.commitDraft(ctx)
	}
	log := c.n.Log.With("database", d.Name, "source_txn", at.Txn, "source_read_only", at.Sealed, "warnings", at.Warnings)
	if err != nil { // the change may still land, and then no answer has the warnings
		log.Warn("the promotion of a replica database was not confirmed", "error", err)
		return nil, err
	}
	log.Warn("a replica database was promoted")
	for _, note := range c.awaitArchive(ctx, d.ID) {
		at.Warnings = append(at.Warnings, note.Description)
	}
	return [][]graph.Value{{
		graph.String(d.Name), graph.Int(int64(at.Txn)), timeOrNull(at.Time), graph.Bool(at.Sealed), graph.Strings(at.Warnings),
	}}, nil
}

// promotionOptions returns the options, with the counts of primaries and secondaries by those names.
func promotionOptions(v graph.Value) (how standby.Promotion, topology map[string]int, _ error) {
	topology = map[string]int{}
	if v.Kind() != graph.KindMap {
		return how, topology, nil
	}
	for i := range v.AsMap().Len() {
		switch k, v := v.AsMap().At(i); {
		case k == "planned" && v.Kind() == graph.KindBool:
			how.Planned = v.AsBool()
		case k == optionAcceptLoss && v.Kind() == graph.KindBool:
			how.AcceptLoss = v.AsBool()
		case k == "fence" && v.Kind() == graph.KindBool:
			how.Fence = v.AsBool()
		case k == "primaries" && v.Kind() == graph.KindInt && v.AsInt() >= 1 && v.AsInt() <= primariesMax,
			k == "secondaries" && v.Kind() == graph.KindInt && v.AsInt() >= 0 && v.AsInt() <= secondariesMax:
			topology[k] = int(v.AsInt())
		default:
			return how, nil, invalidArgument("The option '%s' is unknown or cannot be %s. There are 'planned', 'fence' and "+
				"'acceptDataLoss' (booleans), 'primaries' and 'secondaries'.", k, textOf(v))
		}
	}
	return how, topology, nil
}

// promoted returns what a standby's entry in the catalog becomes.
func (a *administration) promoted(id, name string, topology map[string]int) (_ *catalog.Database, err error) {
	d := a.state.ByID(id)
	switch {
	case !d.IsStandby():
		return nil, invalidArgument("Database '%s' is not a replica database.", name)
	case d.Offline:
		return nil, invalidArgument("Database '%s' is stopped. Start it first.", name)
	}
	x := *d
	x.Standby, x.ReadOnly = catalog.Standby{}, false
	if len(topology) == 0 {
		return &x, nil
	}
	x.Primaries, x.Displaced = cmp.Or(topology["primaries"], d.Primaries), nil
	if n, ok := topology["secondaries"]; ok && n != d.Secondaries {
		x.Secondaries, x.Policy.SecondariesPerRegion = n, nil
	}
	planned := *d
	planned.Policy = x.Policy
	if x.Voters, x.Readers, err = a.state.Allocate(&planned, x.Primaries, x.Secondaries, a.n.Unavailable(a.state)...); err != nil {
		return nil, err
	}
	if !sameServers(d.Voters, x.Voters) {
		x.Founders = nil // a server that comes back must not found the group again
	}
	return &x, a.checkMoves(catalog.Placement{Database: d.ID, Voters: x.Voters, Readers: x.Readers})
}
