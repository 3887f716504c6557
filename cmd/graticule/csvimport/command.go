package csvimport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/internal/seed"
	"graticule/internal/csvgraph"
)

// Command gives the import command.
func Command() *cobra.Command {
	o := &options{}
	c := &cobra.Command{
		Use:   "import [full] DATABASE",
		Short: "Make a database from CSV files",
		Long: "Reads CSV files with the headers of neo4j-admin (:ID, :LABEL, :START_ID, :END_ID, :TYPE, name:type) and writes DATABASE-TIME.backup, without a server.\n" +
			"A new database of a running cluster begins with that file by the statement that is printed at the end.",
		Example: "  graticule import shop --nodes=Person=persons.csv --nodes=Thing=things.csv --relationships=OWNS=owns-header.csv,owns-*.csv.gz",

		DisableFlagParsing: true, // the arguments are normalized first
		SilenceUsage:       true,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := expandFiles(args)
			if err == nil {
				err = cmd.Flags().Parse(normalize(cmd.Flags(), args))
			}
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("help") {
				return cmd.Help()
			}
			database, err := databaseOf(cmd.Flags().Args(), cmd.HasParent() && cmd.Parent().Name() == "database")
			if err != nil {
				return err
			}
			return o.run(cmd.Context(), database, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	o.register(c.Flags())
	return c
}

// DatabaseCommand gives `graticule database`, under which the import has the place that it has in neo4j-admin.
func DatabaseCommand() *cobra.Command {
	c := &cobra.Command{Use: "database", Short: "Run a command line of `neo4j-admin database`"}
	c.AddCommand(Command())
	return c
}

// databaseOf finds the database's name. Only in the form of neo4j-admin is a lone "full" the mode, not the name.
func databaseOf(words []string, admin bool) (string, error) {
	if len(words) > 1 || len(words) == 1 && admin {
		switch words[0] {
		case "full":
			words = words[1:]
		case "incremental":
			return "", errors.New("incremental imports are not supported: use LOAD CSV or apoc.import.csv")
		}
	}
	if len(words) > 1 {
		return "", fmt.Errorf("%q: want one database name; if one of these is a file, it does not exist", words)
	}
	return append(words, "neo4j")[0], nil
}

func (o *options) run(ctx context.Context, database string, out, warn io.Writer) (err error) {
	if err := o.complete(); err != nil {
		return err
	}
	if err := seed.CheckSchema(ctx, o.schema); err != nil {
		return fmt.Errorf("%s: %w", o.schemaFile, err)
	}
	began := time.Now()
	im := &importer{options: o, spaces: csvgraph.Spaces{}, report: io.Discard}
	if o.reportFile != "" {
		f, createErr := os.Create(o.reportFile)
		if createErr != nil {
			return createErr
		}
		report := bufio.NewWriter(f)
		defer func() { err = errors.Join(err, report.Flush(), f.Close()) }()
		im.report = report
	}
	s, err := seed.New(o.to, database)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	im.progress = seed.StartProgress(warn)
	statement, err := im.build(ctx, s)
	if im.progress.Stop(); err != nil {
		return err
	}
	took := time.Since(began)
	fmt.Fprintf(out, "%d nodes and %d relationships in %s, %.0f a second", im.made[0], im.made[1], took.Round(10*time.Millisecond), float64(im.made[0]+im.made[1])/took.Seconds())
	if im.skipped > 0 {
		fmt.Fprintf(out, "; %d records were skipped", im.skipped)
	}
	_, err = fmt.Fprintf(out, "\n%s\n", statement)
	return err
}
