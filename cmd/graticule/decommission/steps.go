package decommission

import (
	"fmt"
	"slices"
	"strings"

	"graticule/cmd/graticule/internal/httpclient"
)

const dropServer = "DROP SERVER $id"

// step is one administration command, with what to print for it.
type step struct {
	text, statement string
	parameters      map[string]any
}

// leaving returns the rows of SHOW SERVERS that the names or ids stand for.
func leaving(servers []httpclient.Row, names []string) ([]httpclient.Row, error) {
	var found []httpclient.Row
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		matches := slices.DeleteFunc(slices.Clone(servers), func(s httpclient.Row) bool {
			return s.Text("name") != name && s.Text("serverId") != name
		})
		if len(matches) > 1 {
			return nil, fmt.Errorf("several servers are named %s: give an id from SHOW SERVERS YIELD name, serverId, health", name)
		}
		found = append(found, matches...)
	}
	return found, nil
}

// shrink lowers the topologies that exceed a limit. A negative limit is none.
func shrink(databases []httpclient.Row, primariesMax, secondariesMax int) []step {
	limited := func(row httpclient.Row, column string, limit int) (int, bool) {
		count, _ := row[column].(float64)
		if limit >= 0 && int(count) > limit {
			return limit, true
		}
		return int(count), false
	}
	var steps []step
	for _, d := range databases {
		primaries, fewerPrimaries := limited(d, "requestedPrimariesCount", primariesMax)
		secondaries, fewerSecondaries := limited(d, "requestedSecondariesCount", secondariesMax)
		if name := d.Text("name"); name != "system" && (fewerPrimaries || fewerSecondaries) {
			topology := fmt.Sprintf("%d PRIMARIES %d SECONDARIES", primaries, secondaries)
			steps = append(steps, step{
				"lowering " + name + " to " + strings.ToLower(topology),
				"ALTER DATABASE $name SET TOPOLOGY " + topology, map[string]any{"name": name},
			})
		}
	}
	return steps
}

// advance returns the next commands for the servers that leave. All are deallocated at once, so that no replica moves
// from one of them to another, and none is dropped before all are empty.
func advance(servers []httpclient.Row) []step {
	var names, placeholders []string
	var drops []step
	ids := map[string]any{}
	for _, s := range servers {
		switch s.Text("state") {
		case "Deallocating":
		case "Deallocated", "Free":
			drops = append(drops, step{"dropping " + s.Text("name"), dropServer, map[string]any{"id": s.Text("serverId")}})
		default:
			key := fmt.Sprintf("id%d", len(ids))
			ids[key], names, placeholders = s.Text("serverId"), append(names, s.Text("name")), append(placeholders, "$"+key)
		}
	}
	if len(ids) > 0 {
		return []step{{"deallocating " + strings.Join(names, ", "), "DEALLOCATE DATABASES FROM SERVERS " + strings.Join(placeholders, ", "), ids}}
	}
	if len(drops) < len(servers) {
		return nil
	}
	return drops
}
