package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"graticule/cmd/graticule/internal/httpclient"
)

// The thresholds are those of the Prometheus rules.
const (
	expiryWarning = 14 * 24 * time.Hour
	backupAgeMax  = 48 * time.Hour
	lagSecondsMax = 10
	standbyLagMax = 60 // seconds
	freeBytesMin  = 2e9
	skewMax       = 5 * time.Second
	recentErrors  = time.Hour
)

// The severities sort by name.
const (
	critical = "critical"
	warning  = "warning"
)

type problem struct{ severity, text, remedy string }

type findings []problem

func (f *findings) add(severity, remedy, format string, args ...any) {
	if p := (problem{severity, fmt.Sprintf(format, args...), remedy}); !slices.Contains(*f, p) {
		*f = append(*f, p)
	}
}

// problems returns what is wrong with a cluster, the critical first.
func problems(c *cluster) []problem {
	var f findings
	f.topology(c)
	f.databases(c)
	f.backups(c)
	for _, s := range c.servers {
		f.server(s, c.taken)
		f.metrics(s)
		f.archives(s)
	}
	for _, gap := range c.gaps {
		f.add(warning, "Run this as a user with the admin role.", "the archive lacks %s", gap)
	}
	slices.SortStableFunc(f, func(a, b problem) int { return cmp.Compare(a.severity, b.severity) })
	return f
}

func (f *findings) topology(c *cluster) {
	versions := map[string]bool{}
	for _, row := range c.tables["servers"] {
		name := row.Text("name")
		versions[row.Text("version")] = true
		switch {
		case row.Text("health") != "Available":
			f.add(critical, "Check its process, its log and its UDP cluster port. If it will not return, run `graticule decommission`.",
				"server %s is unavailable to the cluster", name)
		case row.Text("state") == "Free":
			f.add(warning, "Run ENABLE SERVER, or stop it and run DROP SERVER.", "server %s is not enabled and hosts nothing", name)
		case row.Text("state") == "Deallocated":
			f.add(warning, "Run DROP SERVER, then stop it.", "server %s is deallocated and not dropped", name)
		}
	}
	if delete(versions, ""); len(versions) > 1 {
		f.add(warning, "Finish the rolling upgrade.", "the servers run different versions: %s",
			strings.Join(slices.Sorted(maps.Keys(versions)), ", "))
	}
	for _, row := range c.tables["survivability"] {
		if row["satisfied"] == false {
			f.add(warning, "Restart the unavailable primaries, or enable a server in the zone or region that lacks one.",
				"database %s misses its survival goal: %s", row.Text("database"), row.Text("reason"))
		}
	}
}

func (f *findings) databases(c *cluster) {
	// Behind a partition the listing misses a leader that another server knows to be itself.
	led := map[string]bool{}
	for _, s := range c.servers {
		for _, m := range s.metrics {
			led[m.database] = led[m.database] || m.name == "is_leader" && m.value == 1
		}
	}
	for _, row := range c.tables["databases"] {
		name := row.Text("name")
		if row.Text("requestedStatus") != "online" {
			continue
		}
		hasWriter := func(r httpclient.Row) bool { return r.Text("name") == name && r["writer"] == true }
		if !led[name] && row.Text("access") != "read-only" && !slices.ContainsFunc(c.tables["databases"], hasWriter) {
			f.add(critical, "Restart its primaries or repair the network until a majority is connected; docs/recovery.md covers a lost majority.",
				"database %s has no leader and accepts no writes", name)
		}
		if status := row.Text("currentStatus"); status != "online" && status != "unknown" {
			f.add(warning, "Read statusMessage in SHOW DATABASES.", "database %s is %s on %s", name, status, row.Text("address"))
		}
	}
}

func (f *findings) backups(c *cluster) {
	newest, archived := map[string]time.Time{}, map[string]bool{}
	for _, s := range c.servers {
		for _, m := range s.metrics {
			if at := time.Unix(int64(m.value), 0); m.name == "backup_timestamp_seconds" && at.After(newest[m.database]) {
				newest[m.database] = at
			}
			archived[m.database] = archived[m.database] || m.name == "archive_restorable" && m.value == 1
		}
	}
	// Servers forget backups when they restart, so their absence tells something only after all have run long enough.
	known := !slices.ContainsFunc(c.servers, func(s *server) bool {
		return s.report.Started.IsZero() || c.taken.Sub(s.report.Started) < backupAgeMax
	})
	for _, row := range c.tables["databases"] {
		name := row.Text("name")
		if row.Text("type") == "composite" { // it is in the backup of system
			continue
		}
		at, reported := newest[name]
		expected := known && name != "system" && !archived[name] && row.Text("type") != "replica"
		if (reported || expected) && row.Text("requestedStatus") == "online" && c.taken.Sub(at) > backupAgeMax {
			f.add(warning, "Run `graticule backup --all`, and schedule it or repair its job.",
				"database %s has not been backed up for two days", name)
		}
	}
}

func (f *findings) server(s *server, now time.Time) {
	if s.failure != "" {
		f.add(warning, "Check that it runs and that this machine reaches its HTTP port, or give another address of it.",
			"server %s is not in the archive: %s", s.name, s.failure)
	}
	for _, gap := range s.gaps {
		f.add(warning, "Logs and profiles need SERVER MANAGEMENT, and a server newer than 0.2.0.", "for server %s the archive lacks %s", s.name, gap)
	}
	if s.report.ServerID == "" {
		return
	}
	if !s.report.Quorum {
		f.add(critical, "Check UDP between it and the primaries, and that it has the same cluster secret.",
			"server %s reaches no leader of system", s.name)
	}
	const renew = "Replace its files, which needs no restart. With the Terraform modules, apply."
	for _, port := range slices.Sorted(maps.Keys(s.report.Certificates)) {
		if expiry := s.report.Certificates[port]; expiry.Before(now) {
			f.add(critical, renew, "the %s certificate of server %s expired at %s", port, s.name, expiry.UTC().Format(time.RFC3339))
		} else if expiry.Sub(now) < expiryWarning {
			f.add(warning, renew, "the %s certificate of server %s expires at %s", port, s.name, expiry.UTC().Format(time.RFC3339))
		}
	}
	if s.skew > skewMax {
		f.add(warning, "Synchronize the clocks: certificates, backup names and datetime() use them.",
			"the clock of server %s differs from this machine's by %v", s.name, s.skew.Round(time.Second))
	}
	for _, e := range s.report.Log {
		if e.Level == "ERROR" && s.report.Now.Sub(e.Time) < recentErrors {
			f.add(warning, "The server's own log has the details.", "server %s logged within the last hour: %s", s.name, e.Msg)
		} else if strings.HasPrefix(e.Msg, "no cluster secret is set") {
			f.add(warning, "Set server.cluster.secret as docs/security.md shows.", "a server has no cluster secret")
		}
	}
}

func (f *findings) metrics(s *server) {
	values := map[string]float64{}
	for _, m := range s.metrics {
		values[m.name] = m.value
		if (m.name == "replication_lag_seconds" || m.name == "replication_silence_seconds") && m.value > lagSecondsMax {
			f.add(warning, "Check its network, CPU and disk; SHOW DATABASES says whether replication was paused.",
				"the secondary of %s on server %s is stale", m.database, s.name)
		}
	}
	const grow = "Grow the volume, or move a database away. Never delete files from the data folder."
	if free, known := values["disk_free_bytes"]; values["disk_full"] == 1 {
		f.add(critical, grow, "server %s refuses writes because its disk is full", s.name)
	} else if known && free < freeBytesMin {
		f.add(warning, grow, "server %s has only %.0f MB of disk space", s.name, free/1e6)
	}
	if values["databases_failed"] > 0 {
		f.add(critical, "Read statusMessage in SHOW DATABASES; dbms.unquarantineDatabase replaces a damaged replica.",
			"server %s cannot open %.0f of its replicas", s.name, values["databases_failed"])
	}
	if limit := values["transaction_memory_limit_bytes"]; limit > 0 && values["transaction_memory_bytes"] > 0.9*limit {
		f.add(warning, "Look for large transactions in SHOW TRANSACTIONS, and split them with CALL { … } IN TRANSACTIONS.",
			"transactions on server %s use over 90%% of their memory", s.name)
	}
}

func (f *findings) archives(s *server) {
	for _, m := range s.metrics {
		switch {
		case m.name == "archive_failing" && m.value == 1:
			f.add(critical, "Read the error in dbms.archive.status(). Once the log passes db.archive.log_limit, the archive gets a gap.",
				"the archive of database %s cannot be written", m.database)
		case m.name == "archive_gaps" && m.value > 0:
			f.add(warning, "dbms.archive.status() lists what cannot be restored. A standby that meets a gap must be created anew.",
				"the archive of database %s has gaps", m.database)
		case m.name == "standby_lag_seconds" && m.value > standbyLagMax:
			f.add(warning, "Read the error in dbms.archive.standbys().", "the standby %s is behind its archive", m.database)
		}
	}
}
