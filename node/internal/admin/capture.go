package admin

import (
	"context"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/replication"
	"graticule/status"
)

// optionCapture turns change data capture on and off.
const optionCapture = "txLogEnrichment"

func isCaptureOption(key string) bool { return strings.EqualFold(key, optionCapture) }

// createCapture reads the option among the OPTIONS of CREATE DATABASE.
func (a *administration) createCapture(options ast.Expr) (c catalog.Capture, err error) {
	if m := literal(options, a.params); m.Kind() == graph.KindMap {
		if i := slices.IndexFunc(m.AsMap().Keys(), isCaptureOption); i >= 0 {
			_, v := m.AsMap().At(i)
			return a.withCapture(c, v)
		}
	}
	return c, nil
}

// alterCapture applies SET OPTION and REMOVE OPTION, and returns the command without that option.
func (a *administration) alterCapture(c catalog.Capture, cmd *ast.AlterDatabase) (_ catalog.Capture, _ *ast.AlterDatabase, err error) {
	rest := *cmd
	rest.Options = nil
	for _, o := range cmd.Options {
		switch {
		case !isCaptureOption(o.Key):
			rest.Options = append(rest.Options, o)
		case o.Value != nil:
			if c, err = a.withCapture(c, literal(o.Value, a.params)); err != nil {
				return c, nil, err
			}
		case c.Version > 0:
			c = catalog.Capture{Version: c.Version + 1}
		}
	}
	return c, &rest, nil
}

func (a *administration) withCapture(c catalog.Capture, v graph.Value) (catalog.Capture, error) {
	mode, known := graphstore.ParseCaptureMode(textOf(v))
	if !known || v.Kind() != graph.KindString {
		return c, invalidArgument("'%s' must be 'FULL', 'DIFF' or 'OFF', not '%s'.", optionCapture, textOf(v))
	}
	return catalog.Capture{Mode: mode.String(), Version: c.Version + 1}, a.state.Require(replication.Level3, "change data capture")
}

// enforceCapture waits until the logs of the databases have the modes that a committed draft has altered. A leader whose
// catalog is behind could otherwise acknowledge commits that are not captured. A new database needs none of this: no
// server opens it without knowing its mode.
func (d *Draft) enforceCapture(ctx context.Context, n *Service) error {
	for _, def := range d.state.Sorted() {
		old := d.before.Database(def.Name)
		if old == nil || old.ID != def.ID || old.Capture == def.Capture {
			continue
		}
		if err := n.Replicas.EnforceCapture(ctx, def); err != nil {
			return status.New(status.DatabaseUnavailable, "08N09", "The option %s of database '%s' is stored, but its "+
				"leader has not confirmed it, so commits may still follow the earlier mode: %v. Run the command again.",
				optionCapture, def.Name, err)
		}
	}
	return nil
}

// showCapture adds the option to the options column of SHOW DATABASES.
func showCapture(options *graph.Map, c catalog.Capture) {
	if c.Mode != "" {
		options.Put(optionCapture, graph.String(c.Mode))
	}
}
