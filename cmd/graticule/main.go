package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/backup"
	"graticule/cmd/graticule/bench"
	"graticule/cmd/graticule/cdc"
	"graticule/cmd/graticule/config"
	"graticule/cmd/graticule/csvimport"
	"graticule/cmd/graticule/decommission"
	"graticule/cmd/graticule/demo"
	"graticule/cmd/graticule/diagnose"
	"graticule/cmd/graticule/health"
	"graticule/cmd/graticule/migrate"
	"graticule/cmd/graticule/neo4jadmin"
	"graticule/cmd/graticule/rollout"
	"graticule/cmd/graticule/server"
	"graticule/cmd/graticule/shell"
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == server.Command().Name() {
		relaxTimers()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := command(filepath.Base(os.Args[0])).ExecuteContext(ctx); err != nil {
		stop()
		var exit *shell.ExitError
		if errors.As(err, &exit) {
			os.Exit(exit.Code)
		}
		if !errors.As(err, new(server.Logged)) {
			fmt.Fprintln(os.Stderr, "graticule:", err)
		}
		os.Exit(1)
	}
}

// command is the tree of commands. The binary called by the name of Neo4j's
// shell is the shell.
func command(called string) *cobra.Command {
	if called == "cypher-shell" {
		return shell.Command()
	}
	root := &cobra.Command{
		Use:           "graticule",
		Short:         "A geo-distributed graph database for Neo4j drivers and Cypher",
		Version:       version,
		SilenceErrors: true,
	}
	root.AddCommand(server.Command(), backup.Command(), bench.Command(), demo.Command(), config.Command(), csvimport.Command(), shell.Command(), versionCommand())
	root.AddCommand(csvimport.DatabaseCommand(), migrate.Command(), cdc.Command())
	root.AddCommand(backup.RestoreCommand(), health.Command())
	root.AddCommand(diagnose.Command(), rollout.Command(), decommission.Command())
	neo4jadmin.Register(root)
	failUnknown(root)
	return root
}
