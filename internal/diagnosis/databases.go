package diagnosis

import (
	"cmp"
	"slices"
	"time"
)

// The thresholds are those of the Prometheus rules.
const (
	backupAgeMax  = 48 * time.Hour
	lagSecondsMax = 10
	archiveLagMax = 60 // seconds, also of a standby
)

func (f *findings) databases() {
	led := map[string]bool{}
	for _, row := range f.Tables["databases"] {
		led[row.Text("name")] = led[row.Text("name")] || row["writer"] == true
	}
	for _, s := range f.Servers { // behind a partition the listing misses a leader that another server knows to be itself
		for _, m := range s.Metrics {
			led[m.Database] = led[m.Database] || m.Name == "is_leader" && m.Value == 1
		}
	}
	for _, row := range f.Tables["databases"] {
		name := row.Text("name")
		if row.Text("requestedStatus") != "online" {
			continue
		}
		if !led[name] && (row.Text("access") != "read-only" || row.Text("currentStatus") == "leaderless") {
			remedy := "Restart its primaries or repair the network until a majority is connected; " +
				"docs/recovery.md covers a lost majority."
			f.add(critical(noLeader, remedy).of(name), "database %s has no leader and accepts no writes", name)
		}
		f.replica(row, led[name])
	}
	for _, row := range f.Tables["survivability"] {
		if name := row.Text("database"); row["satisfied"] == false {
			remedy := "Restart the unavailable primaries, or enable a server in the zone or region that lacks one."
			f.add(warning(survival, remedy).of(name), "database %s misses its survival goal: %s", name, row.Text("reason"))
		}
	}
}

// replica judges one row of SHOW DATABASES. Only a damaged replica may be replaced without a thought: the others can hold
// commits that exist nowhere else.
func (f *findings) replica(row Row, led bool) {
	name, status := row.Text("name"), row.Text("currentStatus")
	server := cmp.Or(f.row("servers", row.Text("serverID")).Text("name"), row.Text("address"))
	remedy := "It needs only time. statusMessage in SHOW DATABASES shows the progress of a store copy."
	switch cause := Kind(row.Text("cause")); {
	case cause == diverged:
		remedy = "Choose which side to keep. statusMessage in SHOW DATABASES counts the commits of each, and has both commands."
		f.add(critical(diverged, remedy).on(server).of(name),
			"the replica of database %s on server %s has diverged from its leader", name, server)
		return
	case cause == primaryRestored:
		remedy = "Start its secondaries, then run CALL dbms.recreateDatabase('" + name + "') to continue from the most advanced replica."
		f.add(critical(primaryRestored, remedy).on(server).of(name),
			"the only primary of database %s runs on an older copy of the data folder of server %s", name, server)
		return
	case status == "online", status == "unknown", status == "leaderless" && !led:
		return
	case status == "leaderless":
		remedy = "Run CALL dbms.cluster.checkConnectivity() on that server, which does not hear from the leader."
	case status == "quarantined":
		remedy = replaceReplica
	case status == "offline":
		remedy = "Read statusMessage in SHOW DATABASES."
	}
	f.add(warning(replicaFailed, remedy).on(server).of(name), "database %s is %s on server %s", name, status, server)
}

const replaceReplica = "Read statusMessage in SHOW DATABASES; dbms.unquarantineDatabase replaces a damaged replica."

func (f *findings) backups() {
	newest, archived := map[string]time.Time{}, map[string]bool{}
	for _, s := range f.Servers {
		for _, m := range s.Metrics {
			if at := time.Unix(int64(m.Value), 0); m.Name == "backup_timestamp_seconds" && at.After(newest[m.Database]) {
				newest[m.Database] = at
			}
			archived[m.Database] = archived[m.Database] || m.Name == "archive_restorable" && m.Value == 1
		}
	}
	// Servers forget backups when they restart, so their absence tells something only after all have run long enough.
	known := !slices.ContainsFunc(f.Servers, func(s *Server) bool {
		return s.Report.Started.IsZero() || f.Taken.Sub(s.Report.Started) < backupAgeMax
	})
	for _, row := range f.Tables["databases"] {
		name := row.Text("name")
		if row.Text("type") == "composite" { // it is in the backup of system
			continue
		}
		at, reported := newest[name]
		expected := known && name != system && !archived[name] && row.Text("type") != "replica"
		if (reported || expected) && row.Text("requestedStatus") == "online" && f.Taken.Sub(at) > backupAgeMax {
			f.add(warning(backupOld, "Run `graticule backup --all`, and schedule it or repair its job.").of(name),
				"database %s has not been backed up for two days", name)
		}
	}
}

// replication looks at the secondaries, archives and standbys of one server.
func (f *findings) replication(s *Server) {
	for _, m := range s.Metrics {
		add := func(p Problem, format string, args ...any) { f.add(p.on(s.Name).of(m.Database), format, args...) }
		switch {
		case (m.Name == "replication_lag_seconds" || m.Name == "replication_silence_seconds") && m.Value > lagSecondsMax:
			add(warning(stale, "Check its network, CPU and disk; SHOW DATABASES says whether replication was paused."),
				"the secondary of %s on server %s is stale", m.Database, s.Name)
		case m.Name == "archive_failing" && m.Value == 1, m.Name == "archive_lag_seconds" && m.Value > archiveLagMax:
			add(critical(archiveStuck, "Read the error in dbms.archive.status(), and repair the bucket, its credentials or "+
				"the mount. Once the log passes db.archive.log_limit, the archive gets a gap."),
				"the archive of database %s is not being written", m.Database)
		case m.Name == "commit_time_ahead_seconds" && m.Value > skewMax.Seconds():
			add(warning(commitsAhead, "Synchronize the clocks. Until that time has passed, restore by transaction id."),
				"the last commit of database %s has a time in the future", m.Database)
		case m.Name == "archive_gaps" && m.Value > 0:
			add(warning(archiveGaps, "dbms.archive.status() lists what cannot be restored. "+
				"A standby that meets a gap must be recreated."), "the archive of database %s has gaps", m.Database)
		case m.Name == "standby_lag_seconds" && m.Value > archiveLagMax:
			add(warning(standbyBehind, "Read the error in dbms.archive.standbys()."),
				"the standby %s is behind its archive, or its source has gone quiet", m.Database)
		}
	}
}
