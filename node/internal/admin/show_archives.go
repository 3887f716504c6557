package admin

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/graph"
	"graticule/node/internal/archiver"
	"graticule/node/internal/local"
	"graticule/node/internal/standby"
)

// describeArchives adds to the rows of SHOW DATABASES what concerns archives and standbys. It asks other servers only
// if there are any. Locations, which errors name too, are shown only to those who may set them.
func (c *commander) describeArchives(ctx context.Context, columns []cypher.ShowColumn, rows [][]graph.Value) {
	column := func(name string) int {
		return slices.IndexFunc(columns, func(c cypher.ShowColumn) bool { return c.Name == name })
	}
	id, message, options := column("databaseID"), column("statusMessage"), column("options")
	state, g := c.view(), c.t.Grants()
	trusted := g.Set == nil || g.DBMS("server_management") == nil
	archives := sync.OnceValue(func() map[string]archiver.Status { return c.n.Archives.Statuses(ctx) })
	standbys := sync.OnceValue(func() map[string]standby.Status { return c.n.Standbys.Statuses(ctx) })
	for _, row := range rows {
		d := state.ByID(textOf(row[id]))
		if textOf(row[id]) == local.SystemGroup {
			d = systemDefinition(state)
		}
		if d.Archive.URI == "" && d.Archive.Retention == 0 && len(d.Archive.Recipients) == 0 && !d.IsStandby() {
			continue
		}
		if trusted && row[options].Kind() == graph.KindMap {
			showArchiveOptions(row[options].AsMap(), d.Archive, d.Standby)
		}
		if d.IsStandby() {
			row[column("type")], row[column("writer")] = graph.String("replica"), graph.Bool(false)
		}
		switch {
		case d.Offline || textOf(row[message]) != "":
		case d.IsStandby():
			row[message] = graph.String(standbyMessage(standbys(), d, trusted))
		case archives()[d.ID].Error != "":
			row[message] = graph.String("The archive cannot be written" + because(archives()[d.ID].Error, trusted))
		case d.Fenced:
			row[message] = graph.String(fenceMessage(d))
		}
	}
}

func fenceMessage(d *catalog.Database) string {
	if !d.Fenced {
		return ""
	}
	return "The database is read-only: " + d.ReadOnlyReason()
}

func because(cause string, trusted bool) string {
	if !trusted {
		return ""
	}
	return ": " + cause
}

func standbyMessage(statuses map[string]standby.Status, d *catalog.Database, trusted bool) string {
	st, led := statuses[d.ID]
	if !led {
		return "Does not follow its archive: it has no leader"
	}
	text := fmt.Sprintf("At transaction %d of its source, with a lag of %.1f s", st.Txn, st.Lag.Seconds())
	if st.Error != "" {
		text += ". It cannot follow its archive" + because(st.Error, trusted)
	}
	return text
}
