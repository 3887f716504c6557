package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"graticule/replication/archive"
)

const commitsMax = 1_000_000

type inspectOptions struct {
	around, format string
	commits        int
	minDeleted     int
}

// inspection is the output of `backup inspect --format json`.
type inspection struct {
	Database  string           `json:"database"`
	ID        string           `json:"databaseID"`
	Cluster   string           `json:"cluster"`
	Encrypted bool             `json:"encrypted"`
	Fenced    bool             `json:"fenced"`
	Ended     archive.Ending   `json:"ended,omitzero"`
	Heard     time.Time        `json:"lastHeard,omitzero"`
	Ahead     []archive.Ahead  `json:"clockAhead,omitempty"`
	Bases     int              `json:"bases"`
	Segments  int              `json:"segments"`
	Bytes     int64            `json:"bytes"`
	Windows   []window         `json:"windows"`
	Breaks    []logBreak       `json:"breaks"`
	Commits   []archive.Commit `json:"commits,omitempty"`
}

type window struct {
	FirstTxn  uint64    `json:"firstTxn"`
	FirstTime time.Time `json:"firstTime"`
	LastTxn   uint64    `json:"lastTxn"`
	LastTime  time.Time `json:"lastTime"`
}

type logBreak struct {
	archive.Span
	Gap     bool   `json:"gap"`
	Message string `json:"message"`
}

func (o *options) inspectCommand() *cobra.Command {
	var i inspectOptions
	cmd := &cobra.Command{
		Use:   "inspect ARCHIVE",
		Short: "Show what can be restored from an archive, and the commits around a time",
		Long: "Prints the restorable window. With --around or --min-deleted it lists commits with their counts of changes, so that\n" +
			"a mistake can be found: restoring until its transaction id undoes it. The exit code is 1 if a segment is missing.",
		Example: "  graticule backup inspect s3://bucket/orders --around 2026-03-01T12:00:00Z --min-deleted 100",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			point, err := parsePoint("around", i.around)
			switch i.format = strings.ToLower(i.format); {
			case err != nil:
				return err
			case i.format != "text" && i.format != "json":
				return errors.New("--format must be text or json")
			case i.commits < 1 || i.commits > commitsMax:
				return fmt.Errorf("--commits must be from 1 to %d", commitsMax)
			}
			cmd.SilenceUsage = true
			a, err := openArchive(cmd.Context(), o.storage, args[0])
			if errors.Is(err, archive.ErrNoArchive) {
				return fmt.Errorf("%w; single backups are read by `graticule backup check`", err)
			} else if err != nil {
				return err
			}
			c, found, err := survey(cmd.Context(), a)
			if err == nil && (i.around != "" || i.minDeleted > 0 || cmd.Flags().Changed("commits")) {
				keep := func(c archive.Commit) bool { return c.NodesDeleted+c.RelationshipsDeleted >= i.minDeleted }
				var before, after []archive.Commit
				before, after, err = a.Around(cmd.Context(), c, point, i.commits, keep, o.keys)
				found.Commits = append(append([]archive.Commit{}, before...), after...)
			}
			if err != nil {
				return err
			}
			return errors.Join(found.print(cmd.OutOrStdout(), i.format), found.loss())
		},
	}
	f := cmd.Flags()
	f.StringVar(&i.around, "around", "", "list the commits before and after this time or transaction id; by default the last ones")
	f.IntVar(&i.commits, "commits", 10, "how many commits to list on each side")
	f.IntVar(&i.minDeleted, "min-deleted", 0, "list only commits that delete at least this many nodes and relationships")
	f.StringVar(&i.format, "format", "text", "text or json")
	return cmd
}

func survey(ctx context.Context, a *archive.Archive) (*archive.Contents, inspection, error) {
	found := inspection{Database: a.Database, ID: a.ID, Cluster: a.Cluster, Windows: []window{}, Breaks: []logBreak{}}
	c, err := a.List(ctx, 0)
	if err != nil {
		return nil, found, err
	}
	if found.Fenced, err = a.Fenced(ctx); err != nil {
		return nil, found, err
	}
	found.Bases, found.Segments, found.Ended = len(c.Bases), len(c.Segments), c.Ending
	found.Heard, found.Ahead = c.Status.Time, c.Status.Ahead
	for _, b := range c.Bases {
		found.Bytes, found.Encrypted = found.Bytes+b.Size, b.Keys != 0
	}
	for _, s := range c.Segments {
		found.Bytes += s.Size
	}
	if n := len(c.Bases); a.Database == systemDatabase && n > 0 { // each change is a base
		found.Windows = append(found.Windows, window{c.Bases[0].Index, c.Bases[0].Time, c.Bases[n-1].Index, c.Bases[n-1].Time})
		return c, found, nil
	}
	for _, w := range c.Windows() {
		last, err := a.TimeAt(ctx, c, w)
		if err != nil {
			return nil, found, err
		}
		found.Windows = append(found.Windows, window{w.Base.Index, w.Base.Time, w.Last, last})
		if b, broken := c.BreakAfter(w.Last); broken {
			found.Breaks = append(found.Breaks, logBreak{b.Span, b.Gap, a.Explain(b).Error()})
		}
	}
	return c, found, nil
}

// loss returns an error if nothing can be restored, or files have gone.
func (found *inspection) loss() error {
	if len(found.Windows) == 0 {
		return fmt.Errorf("nothing can be restored: %w", archive.ErrNoBase)
	}
	for _, b := range found.Breaks {
		if !b.Gap {
			return errors.New(b.Message)
		}
	}
	return nil
}

func (found *inspection) print(out io.Writer, format string) error {
	if format == "json" {
		e := json.NewEncoder(out)
		e.SetIndent("", "  ")
		return e.Encode(found)
	}
	var text strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) }
	line("Database %q, id %q, of cluster %q", found.Database, found.ID, found.Cluster)
	line("%d bases and %d segments, %.1f MiB, %s", found.Bases, found.Segments, float64(found.Bytes)/(1<<20),
		cmp.Or(map[bool]string{true: "encrypted"}[found.Encrypted], "not encrypted"))
	if found.Fenced {
		line("A promoted standby has fenced the database")
	}
	if found.Ended.Err() != nil {
		line("No longer written since %s, because %s", archive.FormatTime(found.Ended.Time), found.Ended.Reason)
	}
	if !found.Heard.IsZero() {
		line("The source was last heard of at %s", archive.FormatTime(found.Heard))
	}
	for _, a := range found.Ahead {
		line("A clock was ahead: at %s, transaction %d bore the time %s", archive.FormatTime(a.Seen), a.Index, archive.FormatTime(a.Stamp))
	}
	for i, w := range found.Windows {
		line("Restorable from transaction %d (%s) to %d (%s)",
			w.FirstTxn, archive.FormatTime(w.FirstTime), w.LastTxn, archive.FormatTime(w.LastTime))
		if i < len(found.Breaks) { // each window but the last ends with one
			line("Then %s", found.Breaks[i].Message)
		}
	}
	if found.Commits != nil {
		line("")
		table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
		_, _ = fmt.Fprintln(table, "TXN\tTIME (UTC)\tNODES CREATED\tNODES DELETED\tRELS CREATED\tRELS DELETED\tPROPERTIES\tLABELS\tSCHEMA")
		for _, c := range found.Commits {
			_, _ = fmt.Fprintf(table, "%d\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n", c.Txn, archive.FormatTime(c.Time), c.NodesCreated, c.NodesDeleted,
				c.RelationshipsCreated, c.RelationshipsDeleted, c.PropertiesSet, c.LabelsChanged, c.SchemaChanges)
		}
		_ = table.Flush() // into memory
	}
	_, err := io.WriteString(out, text.String())
	return err
}
