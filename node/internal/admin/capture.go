package admin

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/graphstore"
	"graticule/internal/bytesize"
	"graticule/replication"
	"graticule/status"
)

// The options of change data capture.
const (
	optionCapture     = "txLogEnrichment" // turns it on and off
	optionChangesTime = "cdcRetentionTime"
	optionChangesSize = "cdcRetentionSize"

	captureOptionNames = "'" + optionCapture + "', '" + optionChangesTime + "', '" + optionChangesSize + "'"
)

func isCaptureOption(key string) bool {
	return slices.ContainsFunc([]string{optionCapture, optionChangesTime, optionChangesSize}, func(name string) bool {
		return strings.EqualFold(key, name)
	})
}

// createCapture reads the options among the OPTIONS of CREATE DATABASE.
func (a *administration) createCapture(options ast.Expr) (c catalog.Capture, err error) {
	if m := literal(options, a.params); m.Kind() == graph.KindMap {
		for i := 0; i < m.AsMap().Len() && err == nil; i++ {
			if key, v := m.AsMap().At(i); isCaptureOption(key) {
				c, err = a.withCapture(c, key, v)
			}
		}
	}
	return c, err
}

// alterCapture applies SET OPTION and REMOVE OPTION, and returns the command without those options.
func (a *administration) alterCapture(c catalog.Capture, cmd *ast.AlterDatabase) (_ catalog.Capture, _ *ast.AlterDatabase, err error) {
	rest := *cmd
	rest.Options = nil
	for _, o := range cmd.Options {
		switch {
		case !isCaptureOption(o.Key):
			rest.Options = append(rest.Options, o)
		case o.Value != nil:
			if c, err = a.withCapture(c, o.Key, literal(o.Value, a.params)); err != nil {
				return c, nil, err
			}
		case strings.EqualFold(o.Key, optionChangesTime):
			c.Retention.Time = 0
		case strings.EqualFold(o.Key, optionChangesSize):
			c.Retention.Bytes = 0
		case c.Version > 0:
			c.Mode, c.Version = "", c.Version+1
		}
	}
	return c, &rest, nil
}

func (a *administration) withCapture(c catalog.Capture, key string, v graph.Value) (_ catalog.Capture, err error) {
	switch {
	case strings.EqualFold(key, optionChangesTime):
		if c.Retention.Time, err = retentionOption(v); err != nil {
			return c, invalidArgument("'%s' must be a duration from a second to 100 years, such as 'P7D' or 'PT12H', not %s.",
				optionChangesTime, textOf(v))
		}
		return c, a.state.Require(replication.Level4, "the option "+optionChangesTime)
	case strings.EqualFold(key, optionChangesSize):
		text := textOf(v)
		if v.Kind() == graph.KindInt {
			text = strconv.FormatInt(v.AsInt(), 10)
		}
		if c.Retention.Bytes, err = bytesize.Parse(text); err != nil || c.Retention.Bytes == 0 {
			return c, invalidArgument("'%s' must be a positive number of bytes, or a size such as '8g', not %s.",
				optionChangesSize, text)
		}
		return c, a.state.Require(replication.Level4, "the option "+optionChangesSize)
	}
	mode, known := graphstore.ParseCaptureMode(textOf(v))
	if !known || v.Kind() != graph.KindString {
		return c, invalidArgument("'%s' must be 'FULL', 'DIFF' or 'OFF', not '%s'.", optionCapture, textOf(v))
	}
	c.Mode, c.Version = mode.String(), c.Version+1
	return c, a.state.Require(replication.Level3, "change data capture")
}

// enforceCapture waits until the logs of the databases have the modes that a committed draft has altered. A leader whose
// catalog is behind could otherwise acknowledge commits that are not captured. A new database needs none of this: no
// server opens it without knowing its mode.
func (d *Draft) enforceCapture(ctx context.Context, n *Service) error {
	for _, def := range d.state.Sorted() {
		old := d.before.Database(def.Name)
		if old == nil || old.ID != def.ID || old.Capture.Version == def.Capture.Version {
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

// showCapture adds the options to the options column of SHOW DATABASES.
func showCapture(options *graph.Map, c catalog.Capture) {
	if c.Mode != "" {
		options.Put(optionCapture, graph.String(c.Mode))
	}
	if seconds := int64(c.Retention.Time.Seconds()); seconds > 0 {
		options.Put(optionChangesTime, graph.DurationOf(graph.Duration{Days: seconds / 86400, Seconds: seconds % 86400}))
	}
	if c.Retention.Bytes > 0 {
		options.Put(optionChangesSize, graph.Int(c.Retention.Bytes))
	}
}
