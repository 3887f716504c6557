package node

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"graticule/internal/diagnosis"
	"graticule/node/internal/auth"
	"graticule/node/internal/diagnostics"
	"graticule/node/internal/local"
)

// reportedTransactionsMax limits a report to the oldest transactions, and as many of those that hold locks.
const reportedTransactionsMax = 500

// diagnose describes this server, with the settings and transactions that SHOW would show the caller.
func (n *Node) diagnose(g *auth.Grants) diagnosis.Report {
	settings := map[string]string{}
	for _, s := range n.now().Settings {
		if s.Explicit && (g.Set == nil || g.Set.On("show_setting", "SETTING", s.Name)) {
			settings[s.Name] = diagnostics.Setting(s.Name, s.Value)
		}
	}
	return diagnosis.Report{
		ServerID: n.local.ID, Name: n.local.Name(), Version: local.Version,
		Platform: runtime.Version() + " " + runtime.GOOS + "/" + runtime.GOARCH, Processors: runtime.GOMAXPROCS(0),
		Started: n.local.Metrics.Began, Quorum: n.http.Quorum.Reached(),
		Now:          n.local.Host.Now().Add(n.cfg.Archives.ClockOffset),
		Certificates: n.certificateExpiries(), Settings: settings, Log: n.recentLog.Entries(),
		Transactions: n.openTransactions(g),
	}
}

func (n *Node) openTransactions(g *auth.Grants) []diagnosis.Transaction {
	all := []diagnosis.Transaction{}
	for _, t := range n.sessions.Activity.Summaries(g.MaySeeActivity) {
		all = append(all, diagnosis.Transaction{
			ID: t.ID, Database: t.Database, Status: t.Status, ElapsedMillis: t.ElapsedMillis, Locks: t.Locks,
			BlockedBy: t.BlockedBy, WaitMillis: t.WaitMillis,
		})
	}
	slices.SortFunc(all, func(a, b diagnosis.Transaction) int { return cmp.Compare(b.ElapsedMillis, a.ElapsedMillis) })
	oldest := min(len(all), reportedTransactionsMax)
	holders := slices.DeleteFunc(all[oldest:], func(t diagnosis.Transaction) bool { return t.Locks == 0 })
	return all[:oldest+min(len(holders), reportedTransactionsMax)]
}

// gathererOnce returns the server's metrics. Their collectors do not exist yet when the components are wired.
func (n *Node) gathererOnce() func() prometheus.Gatherer {
	return sync.OnceValue(func() prometheus.Gatherer { return n.local.Metrics.Registry(stateCollector{n}) })
}

// startHistory records the figures of the console's charts.
func (n *Node) startHistory(group *errgroup.Group, work context.Context) (func(), error) {
	api := n.http.ConsoleAPI
	record := func(ctx context.Context) { api.Series.Run(ctx, api.Gatherer(), n.local.Host.Now) }
	return background(group, work, record), nil // it reads the replicas, which close next
}
