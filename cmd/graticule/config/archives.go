package config

import (
	"strings"
	"time"

	"graticule/node"
)

// archiveSettings are those of archives and standby databases.
func archiveSettings() []setting {
	return []setting{
		{"dbms.backup.identity_file", "", "File with the secret keys of age that decrypt archives and backups.",
			text(func(c *node.Config) *string { return &c.Archives.IdentityFile })},
		{"db.archive.interval", "1250ms", "Least time between two uploads of a database's log. A lost cluster takes that much of it along.",
			duration(func(c *node.Config) *time.Duration { return &c.Archives.Interval }).whileRunning()},
		{"db.archive.log_limit", "1g", "Raft log that a primary keeps for an archive that is behind; beyond it the archive gets a gap.",
			size(func(c *node.Config) *int64 { return &c.Archives.LogLimit }).whileRunning()},
		{"db.cluster.backup.pull_interval", "1s", "How often a replica database looks for new segments in its archive.",
			duration(func(c *node.Config) *time.Duration { return &c.Archives.PullInterval }).whileRunning()},
		{"server.cluster.emulated_clock_offset", "0s", "Added on purpose to this server's wall clock; may be negative.",
			clockOffset()},
	}
}

func clockOffset() kind {
	k := duration(func(c *node.Config) *time.Duration { return &c.Archives.ClockOffset })
	unsigned := k.read
	k.read = func(c *node.Config, v string) error {
		v, negative := strings.CutPrefix(v, "-")
		err := unsigned(c, v)
		if negative {
			c.Archives.ClockOffset = -c.Archives.ClockOffset
		}
		return err
	}
	return k
}
