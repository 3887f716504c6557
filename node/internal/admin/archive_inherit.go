package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/graph"
	"graticule/node/internal/archiver"
	"graticule/replication"
	"graticule/replication/archive"
	"graticule/status"
)

// A database that is restored, or that follows an archive, holds the data of another. It takes that one's properties,
// unless the command gives its own, and says which it could not take.

// describeWait is how long a command waits for the properties of an archive's source.
const describeWait = 10 * time.Second

// inheritance is what a new database takes over.
type inheritance struct {
	archive.Settings
	triggers []catalog.Trigger
	dropped  []string
}

// inherit merges the properties of the database that is replaced, which may be nil, over those of the source. regions
// are those of this cluster.
func inherit(source archive.Settings, replaced *catalog.Database, regions []string) inheritance {
	h := inheritance{Settings: source}
	if replaced != nil {
		own := archiver.SettingsOf(replaced)
		h.Retention, h.Capture = cmp.Or(own.Retention, h.Retention), cmp.Or(own.Capture, h.Capture)
		h.CaptureTime, h.CaptureBytes = cmp.Or(own.CaptureTime, h.CaptureTime), cmp.Or(own.CaptureBytes, h.CaptureBytes)
		if h.triggers = replaced.Triggers; len(own.Recipients) > 0 {
			h.Recipients = own.Recipients
		}
		if len(own.AllowedRegions) > 0 {
			h.AllowedRegions = own.AllowedRegions
		}
	}
	if h.Triggers > 0 && len(h.triggers) == 0 {
		h.dropped = append(h.dropped, fmt.Sprintf("its %d triggers, which only a backup or an archive of system holds", h.Triggers))
	}
	wanted := h.AllowedRegions
	h.AllowedRegions = slices.DeleteFunc(slices.Clone(wanted), func(r string) bool { return !slices.Contains(regions, r) })
	if len(wanted) > 0 && len(h.AllowedRegions) == 0 {
		h.dropped = append(h.dropped, fmt.Sprintf("%s '%s', where this cluster has no server", optionAllowed, strings.Join(wanted, "', '")))
	}
	return h
}

// describe returns what is known of the source of the archive at a URI; nothing if it is none, or not for this user.
func (a *administration) describe(uri string) archiver.Source {
	s := &a.step.archiving
	clean, err := archiveURI("seedURI", graph.String(uri))
	if s.source == nil && err == nil && !strings.HasSuffix(clean, ".backup") && a.mayArchive("an archive") == nil {
		ctx, cancel := context.WithTimeout(a.ctx, describeWait)
		defer cancel()
		source, _ := a.n.Archives.Describe(ctx, clean) // the restore reports what is wrong with it
		s.source = &source
	}
	return *cmp.Or(s.source, &archiver.Source{})
}

// inheritOptions adds to a command the options that it does not give. Null regions ask for no restriction.
func (a *administration) inheritOptions(cmd *ast.CreateDatabase, options *graph.Map, h *inheritance) {
	lacks := func(name string) bool {
		return !slices.ContainsFunc(options.Keys(), func(key string) bool { return strings.EqualFold(key, name) })
	}
	if h.Capture != "" && lacks(optionCapture) {
		options.Put(optionCapture, graph.String(h.Capture))
	}
	if a.state.Level() >= replication.Level4 {
		if h.CaptureTime != 0 && lacks(optionChangesTime) {
			options.Put(optionChangesTime, graph.DurationOf(graph.Duration{Seconds: int64(h.CaptureTime / time.Second)}))
		}
		if h.CaptureBytes != 0 && lacks(optionChangesSize) {
			options.Put(optionChangesSize, graph.Int(h.CaptureBytes))
		}
	}
	if !lacks(optionAllowed) {
		h.dropped = slices.DeleteFunc(h.dropped, func(what string) bool { return strings.HasPrefix(what, optionAllowed) })
	} else if len(h.AllowedRegions) > 0 {
		options.Put(optionAllowed, graph.Strings(h.AllowedRegions))
		cmd.Topology = cmp.Or(cmd.Topology, topologyWithin(a.state, h.AllowedRegions))
	}
	kept := graph.NewMap(options.Len())
	for i := range options.Len() {
		if key, v := options.At(i); !v.IsNull() || policyOption(key) != optionAllowed {
			kept.Put(key, v)
		}
	}
	cmd.Options = &ast.Literal{Value: graph.MapOf(kept)}
}

// topologyWithin returns the default number of primaries, as far as some regions have servers for them.
func topologyWithin(state *catalog.State, regions []string) *ast.Topology {
	room := 0
	for _, srv := range state.Servers {
		if slices.Contains(regions, srv.Region) && srv.State == "Enabled" && srv.Mode != "SECONDARY" {
			room++
		}
	}
	if room >= state.Allocation.Primaries+state.Allocation.Secondaries {
		return nil
	}
	return &ast.Topology{Primaries: &ast.Literal{Value: graph.Int(int64(max(min(room, state.Allocation.Primaries), 1)))}}
}

// inheritArchive completes the archive options of a new database, after its seed was read. Without a URI they wait for one.
func (a *administration) inheritArchive(c catalog.Archive, given map[string]graph.Value, h *inheritance) catalog.Archive {
	if _, ok := given[optionRetention]; !ok {
		c.Retention = cmp.Or(c.Retention, h.Retention)
	}
	if _, ok := given[optionRecipients]; !ok && len(c.Recipients) == 0 {
		if c.Recipients = h.Recipients; len(c.Recipients) == 0 && a.step.archiving.restored != nil {
			c.Recipients = a.step.archiving.restored.Recipients
		}
	}
	c, dropped := a.withoutDormant(c)
	h.dropped = append(h.dropped, dropped...)
	return c
}

// withoutDormant removes the options of an archive that has no URI, where a server of an earlier release would refuse them.
func (a *administration) withoutDormant(c catalog.Archive) (_ catalog.Archive, dropped []string) {
	if c.URI != "" || a.state.Level() >= replication.Level4 {
		return c, nil
	}
	if len(c.Recipients) > 0 {
		dropped = append(dropped, optionRecipients+", so that a later archive is not encrypted unless they are set again")
	}
	if c.Retention != 0 {
		dropped = append(dropped, optionRetention)
	}
	return catalog.Archive{}, dropped
}

// restoreNotes tell where the restore of a seed has stopped, and what the database lacks.
func (a *administration) restoreNotes(name string, dropped []string) (notes []status.Notification) {
	s := &a.step.archiving
	if r := s.restored; r != nil {
		if notes = append(notes, notice.Restored(r.String())); r.Doubt != "" && !s.seed.Until.Time.IsZero() {
			notes = append(notes, notice.RestoreIncomplete(name, s.seed.Until.String(), r.Doubt))
		}
		if r.Owner.History != "" && s.source != nil && !s.source.Known {
			dropped = append(dropped, "any residency, capture, retention and triggers of its source, which the archive does not record")
		}
	}
	if len(dropped) > 0 {
		notes = append(notes, notice.PropertiesDropped(name, dropped))
	}
	return notes
}
