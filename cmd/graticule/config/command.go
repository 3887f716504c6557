package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"graticule/node"
)

// Flags are the command line flags that say where a server's settings come from.
type Flags struct {
	file, data, seeds string
	set               []string
	expand            bool
}

// Register adds the flags to a command.
func (o *Flags) Register(f *pflag.FlagSet) {
	f.StringVar(&o.file, "config", "", "configuration file, such as neo4j.conf; an apoc.conf beside it is read too")
	f.StringArrayVar(&o.set, "set", nil, "a setting as name=value; may be given many times")
	f.StringVar(&o.data, "data", "", "folder of this server's data (server.directories.data)")
	f.StringVar(&o.seeds, "seeds", "", "cluster addresses of servers to find the cluster by (dbms.cluster.endpoints)")
	f.BoolVar(&o.expand, "expand-commands", false, "replace values of the form $(command) with the command's output")
}

// Config reads the settings for a start of the server, and logs those that have no effect. An unsupported setting
// that matters for safety is an error on a first start only: a server that holds data must come back up.
func (o *Flags) Config(log *slog.Logger) (node.Config, error) {
	in, err := o.inspect()
	_, statErr := os.Stat(filepath.Join(cmp.Or(in.cfg.DataDir, "data"), "server-id"))
	ignored := 0
	for _, f := range in.findings {
		if f.class == irrelevant {
			ignored++
		}
		if f.level == slog.LevelError && statErr != nil {
			err = errors.Join(err, fmt.Errorf("%s: %s", f.origin, f.text))
		} else {
			log.Log(context.Background(), f.level, f.text, "from", f.origin)
		}
	}
	if ignored > 0 {
		log.Info("some settings are irrelevant here; `graticule config check` lists them", "count", ignored)
	}
	in.cfg.Logger = log
	return in.cfg, err
}

func (o *Flags) inspect() (*inspection, error) {
	s, err := o.sources()
	if err != nil {
		return &inspection{}, err
	}
	return inspect(s)
}

func (o *Flags) sources() (Sources, error) {
	s := Sources{Env: os.Environ(), Flags: map[string]string{}, ExpandCommands: o.expand}
	for _, kv := range o.set {
		name, value, ok := strings.Cut(kv, "=")
		if !ok {
			return s, fmt.Errorf("--set %q: want name=value", kv)
		}
		s.Flags[name] = value
	}
	if o.data != "" {
		s.Flags["server.directories.data"] = o.data
	}
	if o.seeds != "" {
		s.Flags[endpoints] = o.seeds
	}
	if o.file == "" {
		return s, nil
	}
	text, err := o.readFile(o.file)
	if err != nil {
		return s, fmt.Errorf("open configuration: %w", err)
	}
	apoc, err := o.readFile(filepath.Join(filepath.Dir(o.file), "apoc.conf"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return s, fmt.Errorf("open configuration: %w", err)
	}
	s.File, s.APOC = strings.NewReader(text), strings.NewReader(apoc)
	return s, nil
}

func (o *Flags) readFile(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	if info, err := f.Stat(); err == nil && o.expand && info.Mode().Perm()&0o022 != 0 {
		return "", fmt.Errorf("--expand-commands needs a file that only its owner can write: chmod go-w %s", name)
	}
	return readText(f)
}

// Command is `graticule config`.
func Command() *cobra.Command {
	var o Flags
	check := &cobra.Command{
		Use:   "check [FILE]",
		Short: "Show what a server would make of its settings",
		Long: `Reads the same file, environment and flags as "graticule server" and lists each setting as honoured,
an alias, irrelevant, unsupported or unknown. Exits with 1 if the settings would stop a first start.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.SilenceUsage = true
			if len(args) == 1 {
				o.file = args[0]
			}
			return o.check(cmd)
		},
	}
	o.Register(check.Flags())
	reference := &cobra.Command{
		Use:   "reference",
		Short: "Print the reference of all settings as Markdown",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprint(cmd.OutOrStdout(), referencePage())
			return err
		},
	}
	c := &cobra.Command{Use: "config", Short: "Check and list settings"}
	c.AddCommand(check, reference)
	return c
}

func (o *Flags) check(cmd *cobra.Command) error {
	in, err := o.inspect()
	if err == nil {
		_, err = node.New(in.cfg) // validates addresses and certificates; opens no port and no data
	}
	slices.SortStableFunc(in.findings, func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(a.class, b.class))
	})
	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0) // Flush reports errors of writes
	count := map[slog.Level]int{}
	for _, f := range in.findings {
		count[f.level]++
		verdict := cmp.Or(map[slog.Level]string{slog.LevelWarn: "warning", slog.LevelError: "error"}[f.level], "ok")
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s (%s)\n", verdict, f.class, f.text, f.origin)
	}
	if n := count[slog.LevelError]; n > 0 {
		err = errors.Join(err, fmt.Errorf("%d of the settings would stop a first start", n))
	}
	if err == nil {
		_, _ = fmt.Fprintf(w, "The configuration is valid. Warnings: %d.\n", count[slog.LevelWarn])
	}
	return errors.Join(err, w.Flush())
}
