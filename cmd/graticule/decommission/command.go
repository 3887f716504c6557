package decommission

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/internal/httpclient"
)

const (
	pollInterval   = 500 * time.Millisecond
	requestTimeout = 30 * time.Second
)

var errMoving = errors.New("the replicas are still moving; SHOW SERVERS and dbms.cluster.events() show how far")

type options struct {
	login                        httpclient.Flags
	address                      string
	primariesMax, secondariesMax int
	missingOK                    bool
	wait                         time.Duration
}

// Command returns `graticule decommission`.
func Command() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "decommission SERVER…",
		Short: "Move all replicas off servers, then drop them from the cluster",
		Long: `Runs DEALLOCATE DATABASES for the servers (names or ids), waits until they are empty, and runs DROP SERVER.
Once it has exited with 0, their processes and data folders are no longer needed. It can be run again after a failure.`,
		Example: "  graticule decommission --address db1:7474 -u neo4j db4 db5",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, names []string) error {
			if o.primariesMax == 0 {
				return errors.New("--max-primaries must be at least 1")
			}
			cmd.SilenceUsage = true
			return o.run(cmd.Context(), cmd.OutOrStdout(), names)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.address, "address", "localhost:7474", "HTTP address of a server that stays (host:port, or a URL)")
	f.IntVar(&o.primariesMax, "max-primaries", -1, "first lower the topology of databases that have more primaries")
	f.IntVar(&o.secondariesMax, "max-secondaries", -1, "likewise for secondaries")
	f.BoolVar(&o.missingOK, "missing-ok", false, "take a server that the cluster does not have for one that was dropped")
	f.DurationVar(&o.wait, "wait", time.Hour, "keep trying for this long")
	o.login.Register(f)
	return cmd
}

func (o *options) run(ctx context.Context, out io.Writer, names []string) error {
	server, err := o.login.Client(o.address)
	if err != nil {
		return err
	}
	server = server.WithIdleTimeout(requestTimeout)
	if err := o.checkNames(ctx, server, names); err != nil {
		return err
	}
	deadline, told := time.Now().Add(o.wait), ""
	for {
		err := o.attempt(ctx, out, server, names)
		var refusal *httpclient.StatusError
		denied := errors.As(err, &refusal) && (refusal.Code == http.StatusUnauthorized || refusal.Code == http.StatusForbidden)
		if err == nil || denied || time.Now().After(deadline) {
			return err
		}
		if err.Error() != told {
			told = err.Error()
			_, _ = fmt.Fprintln(out, "waiting:", told)
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}

const showServers = "SHOW SERVERS YIELD name, serverId, state"

// checkNames fails before anything is changed.
func (o *options) checkNames(ctx context.Context, server *httpclient.Client, names []string) error {
	servers, err := server.System(ctx, showServers, nil)
	if err != nil {
		return err
	}
	for _, name := range names {
		if found, err := leaving(servers, []string{name}); err != nil {
			return err
		} else if len(found) == 0 && !o.missingOK {
			return fmt.Errorf("the cluster has no server %s; --missing-ok goes on without it", name)
		}
	}
	return nil
}

// attempt does what can be done now, and returns nil if the servers are gone.
func (o *options) attempt(ctx context.Context, out io.Writer, server *httpclient.Client, names []string) error {
	// A server without a quorum may list an old catalog, in which a server that still holds data is missing.
	if err := server.Call(ctx, http.MethodGet, "ready?quorum=true", nil, nil); err != nil {
		return err
	}
	servers, err := server.System(ctx, showServers, nil)
	if err == nil {
		servers, err = leaving(servers, names)
	}
	if err != nil || len(servers) == 0 {
		return err
	}
	databases, err := server.System(ctx, "SHOW DATABASES YIELD name, requestedPrimariesCount, requestedSecondariesCount "+
		"RETURN DISTINCT name, requestedPrimariesCount, requestedSecondariesCount", nil)
	if err != nil {
		return err
	}
	steps := advance(servers)
	for _, s := range slices.Concat(shrink(databases, o.primariesMax, o.secondariesMax), steps) {
		if _, err := server.System(ctx, s.statement, s.parameters); err != nil {
			return fmt.Errorf("%s: %w", s.text, err)
		}
		_, _ = fmt.Fprintln(out, s.text)
	}
	if len(steps) > 0 && steps[0].statement == dropServer {
		return nil
	}
	return errMoving
}
