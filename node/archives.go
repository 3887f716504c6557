package node

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/node/internal/archiver"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
	"graticule/node/internal/standby"
	"graticule/replication/backup"
)

// Archives holds the settings of archives and standby databases. The zero value has the defaults.
type Archives struct {
	// IdentityFile holds the secret keys of age with which encrypted archives and backups are read.
	IdentityFile string
	// LogLimit is how many bytes of log a primary keeps for an archive that is behind; default 1 GiB.
	LogLimit int64
	// ClockOffset is added on purpose to this server's wall clock, to try clocks that disagree.
	ClockOffset time.Duration
	// Interval is the least time between two uploads of a database's log; default 1.25 seconds.
	Interval time.Duration
	// PullInterval is how often a standby looks for new segments; default a second.
	PullInterval time.Duration
}

// archiving holds the components that write and follow archives.
type archiving struct {
	archiver archiver.Service
	standbys standby.Service
}

// wireArchives completes wire.
func (n *Node) wireArchives() {
	a := &n.archiving
	n.local.Clock.Read, n.local.CloneName = n.readClock, n.cfg.CloneName
	a.archiver.Deps = archiver.Deps{
		Resources: &n.local, Peers: &n.peers, Replicas: &n.replicas, System: &n.system, Region: n.cfg.Region,
		Interval: func() time.Duration { return cmp.Or(n.now().Archives.Interval, 1250*time.Millisecond) },
		LogLimit: func() int64 { return cmp.Or(n.now().Archives.LogLimit, 1<<30) },
	}
	a.standbys.Deps = standby.Deps{
		Resources: &n.local, Peers: &n.peers, Replicas: &n.replicas, IdentityFile: n.cfg.Archives.IdentityFile,
		PullInterval: func() time.Duration { return cmp.Or(n.now().Archives.PullInterval, time.Second) },
	}
	n.replicas.Archiving = replica.Archiving{
		IdentityFile: n.cfg.Archives.IdentityFile, RetainLog: a.archiver.RetainLog,
		Flush: func(ctx context.Context, def *catalog.Database) error {
			_, err := a.archiver.Await(ctx, def, true)
			return err
		},
		Attendants: []func(context.Context, *replica.Replica){a.archiver.Attend, a.standbys.Attend},
	}
	n.admin.Archives, n.admin.Standbys = &a.archiver, &a.standbys
}

func (n *Node) registerArchives(ops peer.Operations) {
	n.archiving.archiver.Register(ops)
	n.archiving.standbys.Register(ops)
	n.replicas.RegisterRestores(ops)
	n.replicas.RegisterHistories(ops)
	ops.Handle(clockOp, peerauth.Joiners, n.opClock)
}

// startArchives also reads the identity file, so that a mistake in it is not first found in a disaster.
func (n *Node) startArchives(group *errgroup.Group, work context.Context) (func(), error) {
	if _, err := backup.ReadIdentities(n.cfg.Archives.IdentityFile); err != nil {
		return nil, err
	}
	group.Go(func() error { n.archiving.archiver.RunSystem(work); return nil })
	group.Go(func() error { n.archiving.archiver.RunEndings(work); return nil })
	return nil, nil
}

var (
	archiveLagDesc = describe("archive_lag_seconds",
		"For how long a commit of this replica has been waiting for the database's archive.", "database")
	archiveFailingDesc = describe("archive_failing",
		"1 while the archive cannot be written, or nobody is heard to write it.", "database")
	archiveRestorableDesc = describe("archive_restorable", "1 when a base leads to the end of the archive.", "database")
	archiveStartDesc      = describe("archive_window_start_timestamp_seconds", "The oldest time that can be restored.", "database")
	archiveEndDesc        = describe("archive_window_end_timestamp_seconds", "The time of the last commit in the archive.", "database")
	archiveGapsDesc       = describe("archive_gaps", "Breaks in the archived log, up to 20.", "database")
	standbyLagDesc        = describe("standby_lag_seconds",
		"Time since the replica database that this server leads last had all of its archive, or a quiet source was last heard of.", "database")
	standbyTimeDesc = describe("standby_commit_timestamp_seconds", "The time of the last commit that it has of its source.", "database")
)

func (n *Node) collectArchives(gauge func(*prometheus.Desc, float64, ...string)) {
	state, _ := n.local.Catalog.State()
	flag := map[bool]float64{true: 1}
	for id, st := range n.archiving.archiver.Local() {
		name := state.ByID(id).Name
		if id == local.SystemGroup {
			name = id
		} else if name == "" { // dropped
			continue
		}
		gauge(archiveLagDesc, st.Lag.Seconds(), name)
		gauge(archiveFailingDesc, flag[st.Error != "" || !st.Heard], name)
		gauge(archiveRestorableDesc, flag[st.Restorable], name)
		gauge(archiveGapsDesc, float64(len(st.Gaps)), name)
		if !st.From.IsZero() {
			gauge(archiveStartDesc, float64(st.From.Unix()), name)
			gauge(archiveEndDesc, float64(max(st.Until.Unix(), st.From.Unix())), name)
		}
	}
	for id, st := range n.archiving.standbys.Local() {
		if name := state.ByID(id).Name; name != "" {
			if gauge(standbyLagDesc, st.Lag.Seconds(), name); !st.Time.IsZero() {
				gauge(standbyTimeDesc, float64(st.Time.Unix()), name)
			}
		}
	}
}
