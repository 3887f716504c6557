package diagnose

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/internal/httpclient"
	"graticule/internal/diagnosis"
)

type options struct {
	login      httpclient.Flags
	to         string
	cpuSeconds int
	timeout    time.Duration
}

// Command returns `graticule diagnose`.
func Command() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "diagnose [ADDRESS…]",
		Short: "Write a diagnostics archive of the cluster, and print its problems with their remedies",
		Long: `Finds all servers through the given HTTP addresses (by default localhost:7474) and collects versions, settings,
topology, events, open transactions, metrics, profiles and recent logs. The archive holds no password, key, statement or
graph value. If the cluster has never formed, give the addresses of all servers.

The user needs SERVER MANAGEMENT. The exit code is 0 if the archive was written, whatever the problems.`,
		Example: "  graticule diagnose -u neo4j --to-path /tmp db1:7474",
		RunE: func(cmd *cobra.Command, addresses []string) error {
			if o.cpuSeconds < 0 || o.cpuSeconds > 30 || o.timeout <= 0 {
				return errors.New("--cpu-seconds must be from 0 to 30, and --timeout positive")
			}
			cmd.SilenceUsage = true
			if len(addresses) == 0 {
				addresses = []string{"localhost:7474"}
			}
			return o.run(cmd, addresses)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.to, "to-path", ".", "folder for the archive, its name if that ends in .zip, or - for standard output")
	f.IntVar(&o.cpuSeconds, "cpu-seconds", 5, "length of each server's CPU profile; 0 for none")
	f.DurationVar(&o.timeout, "timeout", 15*time.Second, "limit of one request")
	o.login.Register(f)
	return cmd
}

func (o *options) run(cmd *cobra.Command, addresses []string) error {
	c, err := o.collect(cmd.Context(), addresses)
	if err != nil {
		return err
	}
	summary := diagnosis.Summary(&c.Cluster, diagnosis.Problems(&c.Cluster))
	archive, err := pack(c, summary)
	if o.to == "-" {
		if _, _ = fmt.Fprint(cmd.ErrOrStderr(), summary); err == nil {
			_, err = archive.WriteTo(cmd.OutOrStdout())
		}
		return err
	}
	_, _ = fmt.Fprintln(cmd.OutOrStdout(), summary)
	var path string
	if err == nil {
		path, err = store(o.to, c.Taken, archive)
	}
	if err != nil {
		return fmt.Errorf("write the archive (--to-path - sends it to standard output): %w", err)
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), "Wrote", path)
	return err
}
