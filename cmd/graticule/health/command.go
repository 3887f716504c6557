package health

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"graticule/cmd/graticule/config"
	"graticule/cmd/graticule/internal/httpclient"
)

const retryInterval = 250 * time.Millisecond

type options struct {
	login            httpclient.Flags
	live, replicated bool
	quorum, stopping bool
	votes            bool
	databases        []string
	wait, timeout    time.Duration
}

// Command returns `graticule health`.
func Command() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "health [ADDRESS…]",
		Short: "Exit with 0 if servers are ready, and with 1 and the reason if not",
		Long: `Asks each server's HTTP port (host:port or a URL) whether it is ready for clients. Without an address it asks
the server that the NEO4J_ variables describe, by default localhost:7474.

--database and --replicated need a login, unless dbms.security.cluster_status_auth_enabled is false.`,
		Example: "  graticule health --replicated --wait 5m db1:7474 && systemctl restart graticule",
		RunE: func(cmd *cobra.Command, addresses []string) error {
			cmd.SilenceUsage = true
			if len(addresses) == 0 {
				address, err := localAddress(os.Environ())
				if err != nil {
					return err
				}
				addresses = []string{address}
			}
			if err := o.run(cmd.Context(), addresses); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), "ok")
			return err
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.live, "live", false, "only require that the process answers, even while it starts")
	f.BoolVar(&o.quorum, "quorum", false, "also require contact with a leader of the system database (/ready?quorum=true)")
	f.BoolVar(&o.votes, "votes", false,
		"also require that a server which lost its data folder has taken over its former votes (/ready?votes=true)")
	f.StringSliceVarP(&o.databases, "database", "d", nil, "also require an open replica of this database")
	f.BoolVar(&o.replicated, "replicated", false,
		"also find the primaries of these servers' databases, and require that all are up, know a leader and have caught up")
	f.BoolVar(&o.stopping, "stopping", false,
		"pass at once if the first server is not ready itself, since stopping it then costs no quorum")
	f.DurationVar(&o.wait, "wait", 0, "keep trying for this long")
	f.DurationVar(&o.timeout, "timeout", 5*time.Second, "limit of one request")
	o.login.Register(f)
	cmd.MarkFlagsMutuallyExclusive("live", "replicated")
	cmd.MarkFlagsMutuallyExclusive("live", "database")
	cmd.MarkFlagsMutuallyExclusive("live", "quorum")
	cmd.MarkFlagsMutuallyExclusive("live", "stopping")
	cmd.MarkFlagsMutuallyExclusive("live", "votes")
	return cmd
}

// localAddress returns where a server started with env answers HTTP on this machine.
func localAddress(env []string) (string, error) {
	cfg, _, err := config.Load(config.Sources{Env: env})
	if err != nil {
		return "", err
	}
	host, port, err := net.SplitHostPort(cfg.HTTP.Listen)
	if err != nil {
		host, port = strings.Trim(cfg.HTTP.Listen, "[]"), "7474"
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	return net.JoinHostPort(host, port), nil
}

func (o *options) run(ctx context.Context, addresses []string) error {
	servers := make([]*httpclient.Client, len(addresses))
	for i, address := range addresses {
		var err error
		if servers[i], err = o.login.Client(address); err != nil {
			return err
		}
	}
	deadline := time.Now().Add(o.wait)
	for {
		err := o.check(ctx, servers)
		if err == nil || !time.Now().Before(deadline) || !pause(ctx) {
			return err
		}
	}
}

func (o *options) check(ctx context.Context, servers []*httpclient.Client) error {
	if o.stopping && o.dispensable(ctx, servers[0]) {
		return nil
	}
	paths := []string{"ready"}
	if o.live {
		paths = []string{"live"}
	} else if o.quorum {
		paths = []string{"ready?quorum=true"}
	}
	if o.votes {
		paths = append(paths, "ready?votes=true")
	}
	for _, name := range o.databases {
		paths = append(paths, "db/"+url.PathEscape(name)+"/cluster/available")
	}
	for _, server := range servers {
		for _, path := range paths {
			if err := o.get(ctx, server, path, nil); err != nil {
				return err
			}
		}
	}
	if o.replicated {
		return o.checkReplication(ctx, servers)
	}
	return nil
}

func (o *options) dispensable(ctx context.Context, server *httpclient.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	waiting, err := server.Waiting(ctx)
	return err == nil && waiting != nil
}

func (o *options) get(ctx context.Context, server *httpclient.Client, path string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	if err := server.Call(ctx, http.MethodGet, path, nil, out); err != nil {
		return fmt.Errorf("%s/%s: %w", server.Host(), path, err)
	}
	return nil
}

// pause waits for the next attempt and reports whether there should be one.
func pause(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(retryInterval):
		return true
	}
}
