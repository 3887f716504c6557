package node

import (
	"graticule/console"
	"graticule/node/internal/activity"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/node/internal/consoleapi"
	"graticule/node/internal/controller"
	"graticule/node/internal/httpapi"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/node/internal/scrub"
	"graticule/node/internal/session"
	"graticule/node/internal/system"
	"graticule/node/internal/timeseries"
	"graticule/queryapi"
	"graticule/routing"
	"time"
)

// wire gives each component its settings and the components it calls. They refer to each other, so all are
// allocated with the Node and connected here, before any of them runs.
func (n *Node) wire() {
	cfg := &n.cfg
	n.peers.Deps = peer.Deps{
		Resources: &n.local,
	}
	n.auth.Deps = auth.Deps{
		Resources: &n.local,
		Config: auth.Config{
			LoginsFailuresMax: cfg.Logins.FailuresMax,
			LoginsLockTime:    cfg.Logins.LockTime,
		},
	}
	n.system.Deps = system.Deps{
		Resources:   &n.local,
		Peers:       &n.peers,
		FirstLeader: n.replicas.FirstLeader,
		Config: system.Config{
			SystemSecondary:     cfg.SystemSecondary,
			AllowedDatabases:    cfg.AllowedDatabases,
			AutoEnable:          cfg.AutoEnable,
			BoltAdvertised:      cfg.Bolt.Advertised,
			CloneName:           cfg.CloneName,
			ClusterAdvertised:   cfg.Cluster.Advertised,
			DeniedDatabases:     cfg.DeniedDatabases,
			FoundingPrimaries:   cfg.FoundingPrimaries,
			HTTPAdvertised:      cfg.HTTP.Advertised,
			HTTPSAdvertised:     cfg.HTTPS.Advertised,
			HTTPSTLSCertificate: cfg.HTTPSTLS.Certificate,
			MaxFormatLevel:      cfg.MaxFormatLevel,
			ModeConstraint:      cfg.ModeConstraint,
			Region:              cfg.Region,
			Seeds:               cfg.Seeds,
			Tags:                cfg.Tags,
			Zone:                cfg.Zone,
		},
		MaxLag: func() time.Duration { return n.now().Routing.LagLimit() },
	}
	n.replicas.Deps = replica.Deps{
		Resources:   &n.local,
		Peers:       &n.peers,
		System:      &n.system,
		StoreBuffer: n.storeBuffer,
		PageCache:   n.newPageCache(),
		Background:  n.sessions.Admission.Background,

		WaitingTriggers: func() int64 { return n.sessions.Triggers.Waiting() },
		Config: replica.Config{
			BlockedNets:  cfg.BlockedNets,
			DataDir:      cfg.DataDir,
			DiskLow:      cfg.Disk.Low,
			DiskReserve:  cfg.Disk.Reserve,
			ImportDir:    cfg.ImportDir,
			RaftLogBytes: cfg.RaftLogBytes,
			Region:       cfg.Region,
			Scrub:        scrub.Config{Disabled: cfg.NoScrub, Rate: cfg.ScrubRate, Interval: cfg.ScrubInterval},
		},
		Dynamic: func() replica.Dynamic {
			cfg := n.now()
			return replica.Dynamic{
				BookmarkTimeout: cfg.BookmarkTimeout,
				LeaderTag:       cfg.leaderTag,
				MaxLag:          cfg.Routing.LagLimit(),
				LeadersStay:     cfg.LeadersStay,
				ChangeRetention: cfg.changeRetention(),
			}
		},
	}
	n.controller.Deps = controller.Deps{
		Resources:   &n.local,
		Peers:       &n.peers,
		System:      &n.system,
		Replicas:    &n.replicas,
		GracePeriod: func() time.Duration { return n.now().SelfHealingGracePeriod },
		Config: controller.Config{
			Allocation:         cfg.initialAllocation(),
			DefaultDatabase:    cfg.DefaultDatabase,
			DefaultPrimaries:   cfg.DefaultPrimaries,
			DefaultSecondaries: cfg.DefaultSecondaries,
			FoundingPrimaries:  cfg.FoundingPrimaries,
			Password:           cfg.Password,
			User:               cfg.User,
		},
	}
	n.admin.Deps = admin.Deps{
		Resources:    &n.local,
		Peers:        &n.peers,
		Auth:         &n.auth,
		System:       &n.system,
		Replicas:     &n.replicas,
		ShowSettings: n.showSettings,
		Config: admin.Config{
			ReadOnly:          n.readOnly,
			MaxDatabases:      func() int { return n.now().MaxDatabases },
			LoginsPasswordMin: cfg.Logins.PasswordMin,
		},
	}
	n.sessions.Deps = session.Deps{
		Resources: &n.local,
		Peers:     &n.peers,
		Auth:      &n.auth,
		System:    &n.system,
		Replicas:  &n.replicas,
		Admin:     &n.admin,
		Config: session.Config{
			Imports:         cfg.imports(),
			ReadOnly:        n.readOnly,
			TimeZone:        cfg.TimeZone,
			NoAuth:          cfg.NoAuth,
			ParallelWorkers: cfg.ParallelWorkers,
			DatabaseMemory:  cfg.Memory.Database,
			Region:          cfg.Region,
		},
		Routing: func() *routing.Config { return &n.now().Routing },
		Dynamic: func() session.Dynamic {
			cfg := n.now()
			return session.Dynamic{
				BookmarkTimeout:   cfg.BookmarkTimeout,
				LockTimeout:       cfg.LockTimeout,
				MemoryTransaction: cfg.Memory.Transaction,
				QueryLog: activity.QueryLog{
					Enabled: cfg.QueryLog.Enabled, Begins: cfg.QueryLog.Begins,
					Parameters: cfg.QueryLog.Parameters, Threshold: cfg.QueryLog.Threshold,
					ObfuscateLiterals: cfg.QueryLog.ObfuscateLiterals,
				},
				TransactionTimeout: cfg.TransactionTimeout,
				TransactionsMax:    cfg.TransactionsMax,
			}
		},
	}
	n.http.Deps = httpapi.Deps{
		Resources:      &n.local,
		Peers:          &n.peers,
		Auth:           &n.auth,
		System:         &n.system,
		Replicas:       &n.replicas,
		MetricsHandler: n.metricsHandler,
		Quorum:         n.newQuorum(),
		Diagnose:       n.diagnose,
		Votes:          n.newVotes(),
		Waiting:        n.waiting,
		Console:        console.New(console.Config{NoAuth: cfg.NoAuth, Fallback: queryapi.Console}),
		ConsoleAPI: &consoleapi.Service{
			Resources: &n.local,
			Peers:     &n.peers,
			Auth:      &n.auth,
			Sessions:  &n.sessions.Activity,
			Region:    cfg.Region,
			NoAuth:    cfg.NoAuth,
			Series:    new(timeseries.Store),
			Gatherer:  n.gathererOnce(),
			Diagnose:  n.diagnose,
		},
		Config: httpapi.Config{
			HTTPSAdvertised: cfg.HTTPS.Advertised,
			BoltAdvertised:  cfg.Bolt.Advertised,
			HTTPAdvertised:  cfg.HTTP.Advertised,
			HostsAllowed:    cfg.hostsAllowed,
			MaxDatabases:    func() int { return n.now().MaxDatabases },
			NoAuth:          cfg.NoAuth,
			OpenStatus:      cfg.OpenStatus,
			OriginAllowed:   cfg.originAllowed,
			Triggers:        cfg.Triggers,
		},
	}
}
