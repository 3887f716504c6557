package diagnosis

import (
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	expiryWarning = 14 * 24 * time.Hour
	freeBytesMin  = 2e9
	skewMax       = 5 * time.Second
	recentErrors  = time.Hour
)

func (f *findings) resources(s *Server) {
	const grow = "Grow the volume, or move a database away. Never delete files from the data folder."
	full, _ := s.metric("disk_full")
	if free, known := s.metric("disk_free_bytes"); full == 1 {
		f.add(critical(diskFull, grow).on(s.Name), "server %s refuses writes because its disk is full", s.Name)
	} else if known && free < freeBytesMin {
		f.add(warning(diskLow, grow).on(s.Name), "server %s has only %.0f MB of disk space", s.Name, free/1e6)
	}
	if failed, _ := s.metric("databases_failed"); failed > 0 {
		f.add(critical(replicaFailed, replaceReplica).on(s.Name), "server %s cannot open %.0f of its replicas", s.Name, failed)
	}
	used, _ := s.metric("transaction_memory_bytes")
	if limit, _ := s.metric("transaction_memory_limit_bytes"); limit > 0 && used > 0.9*limit {
		remedy := "Look for large transactions in SHOW TRANSACTIONS, and split them with CALL { … } IN TRANSACTIONS."
		f.add(warning(memory, remedy).on(s.Name), "transactions on server %s use over 90%% of their memory", s.Name)
	}
}

// certificates takes those with the same expiry for one, which many ports and servers may share.
func (f *findings) certificates() {
	const renew = "Replace its files, which needs no restart. With the Terraform modules, apply."
	ports, servers := map[int64][]string{}, map[int64][]string{}
	for _, s := range f.Servers {
		for port, expiry := range s.Report.Certificates {
			at := expiry.Unix()
			ports[at], servers[at] = append(ports[at], port), append(servers[at], s.Name)
		}
	}
	distinct := func(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
	for _, at := range slices.Sorted(maps.Keys(ports)) {
		expiry, names := time.Unix(at, 0).UTC(), distinct(servers[at])
		which := "the " + strings.Join(distinct(ports[at]), " and ") + " certificate of "
		if expiry.Before(f.Taken) {
			f.add(critical(certExpired, renew).on(names...), "%s%s at %s",
				which, subject(names, "expired", "expired"), expiry.Format(time.RFC3339))
		} else if expiry.Sub(f.Taken) < expiryWarning {
			f.add(warning(certExpiring, renew).on(names...), "%s%s at %s",
				which, subject(names, "expires", "expires"), expiry.Format(time.RFC3339))
		}
	}
}

// clocks compares each clock with the median of all, since the collector's may be the wrong one.
func (f *findings) clocks() {
	const remedy = "Synchronize it, with NTP for example. Certificates, restores to a time and datetime() depend on it."
	offsets := []time.Duration{0}
	for _, s := range f.Servers {
		if !s.Report.Now.IsZero() {
			offsets = append(offsets, s.Offset)
		}
	}
	slices.Sort(offsets)
	median := offsets[len(offsets)/2]
	if lower := offsets[(len(offsets)-1)/2]; lower.Abs() < median.Abs() {
		median = lower
	}
	for _, s := range f.Servers {
		if skew := s.Offset - median; !s.Report.Now.IsZero() && skew.Abs() > skewMax {
			f.add(warning(clock, remedy).on(s.Name), "the clock of server %s is %s the others", s.Name, distance(skew))
		}
	}
	if f.Direct && median.Abs() > skewMax {
		f.add(warning(clock, remedy), "the clock of this machine is %s the servers'", distance(-median))
	}
}

func distance(skew time.Duration) string {
	if skew < 0 {
		return skew.Abs().Round(time.Second).String() + " behind"
	}
	return skew.Round(time.Second).String() + " ahead of"
}

func (f *findings) log(s *Server) {
	for _, e := range s.Report.Log {
		switch {
		case strings.HasPrefix(e.Message, "no cluster secret is set"):
			f.add(warning(noSecret, "Set server.cluster.secret as docs/security.md shows.").on(s.Name),
				"a server has no cluster secret")
		case strings.HasPrefix(e.Message, "a database has no leader"): // the tables say whether that still holds
		case e.Message == "replica diverged" && s.Report.Now.Sub(e.Time) < recentErrors:
			remedy := "Run dbms.cluster.checkConsistency again, and move the database off each server that it reports as diverged."
			f.add(critical(inconsistent, remedy).of(e.Attrs["database"]),
				"a consistency check within the last hour found that replicas of database %s differ", e.Attrs["database"])
		case e.Level == "ERROR" && s.Report.Now.Sub(e.Time) < recentErrors:
			p := warning(loggedError, "The server's own log has the details.").on(s.Name)
			if database := e.Attrs["database"]; database != "" {
				p = p.of(database)
			}
			f.add(p, "server %s logged within the last hour: %s", s.Name, e.Message)
		}
	}
}
