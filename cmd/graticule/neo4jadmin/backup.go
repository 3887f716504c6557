package neo4jadmin

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/backup"
)

// withoutEffect are flags of `neo4j-admin database backup` that tune what a backup here does not do.
var withoutEffect = map[string]string{ // to the value that the bare flag has
	"compress": "true", "keep-failed": "true", "parallel-recovery": "true", "prefer-diff-as-parent": "true",
	"verbose": "true", "expand-commands": "true", "pagecache": "", "temp-path": "", "additional-config": "",
	"include-metadata": "",
}

// backupCommand is `graticule backup` with the arguments of neo4j-admin.
func backupCommand() *cobra.Command {
	cmd := backup.Command()
	cmd.ResetCommands()
	cmd.Use, cmd.Short = "backup [DATABASE…]", "Run a command line of `neo4j-admin database backup`"
	cmd.Example = "  graticule database backup --to-path=/backups neo4j"
	f := cmd.Flags()
	kind := f.String("type", "auto", "full or auto; every backup is a full one")
	for name, bare := range withoutEffect {
		f.String(name, "", "")
		f.Lookup(name).NoOptDefVal, f.Lookup(name).Hidden = bare, true
	}
	validate, run := cmd.Args, cmd.RunE
	cmd.Args = cobra.ArbitraryArgs
	cmd.RunE = func(cmd *cobra.Command, databases []string) error {
		cmd.SilenceUsage = true
		if !strings.EqualFold(*kind, "auto") && !strings.EqualFold(*kind, "full") {
			return fmt.Errorf("--type=%s is not supported: every backup is a full one", *kind)
		}
		if err := checkSource(f.Lookup("from").Value.String()); err != nil {
			return err
		}
		switch {
		case slices.Equal(databases, []string{"*"}):
			databases, _ = nil, f.Set("all", "true")
		case strings.ContainsAny(strings.Join(databases, ""), "*?"):
			return errors.New(`of the patterns, only "*" is supported: name the databases`)
		case len(databases) == 0 && !f.Changed("all"):
			databases = []string{"neo4j"}
		}
		if err := validate(cmd, databases); err != nil {
			return err
		}
		for name := range withoutEffect {
			if name == "include-metadata" && f.Changed(name) {
				cmd.PrintErrln("--include-metadata has no effect: users and roles are in the backup of system")
			} else if f.Changed(name) {
				cmd.PrintErrf("--%s has no effect\n", name)
			}
		}
		return run(cmd, databases)
	}
	return cmd
}

func checkSource(from string) error {
	address := from
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	if u, err := url.Parse(address); strings.Contains(from, ",") || err == nil && u.Port() == "6362" {
		return errors.New("--from takes the HTTP address of one server, such as host:7474: there is no backup port")
	}
	return nil
}
