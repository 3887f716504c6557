package neo4jadmin

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

const (
	dump = "use `graticule backup DATABASE --to-path FOLDER`, which backs up a running database to NAME-TIME.backup"
	load = "use `graticule restore --from-path FOLDER`, or CREATE DATABASE name OPTIONS {seedURI: '…'} for one backup; " +
		"`graticule migrate` copies from a running Neo4j, whose dumps and backups cannot be read"
	check    = "use `graticule backup check FILE` for a backup, or CALL dbms.cluster.checkConsistency('DATABASE')"
	info     = "use SHOW DATABASES YIELD *, or `graticule backup check FILE` for a backup"
	clone    = "use `graticule backup`, then CREATE DATABASE name OPTIONS {seedURI: '…'}"
	password = "set NEO4J_AUTH=neo4j/PASSWORD, or NEO4J_AUTH_FILE, for the first start of `graticule server`"
	memory   = "a server sizes itself from the memory it may use; see docs/sizing.md"
	unbind   = "use `graticule decommission SERVER`, then start the server with an empty data folder"
	report   = "use `graticule diagnose`"
	service  = "`graticule server` runs in the foreground; the packages install a systemd unit named graticule"
)

// pointers has the advice for each command that has no equivalent. The single words are those of Neo4j 4.
var pointers = map[string]string{
	"database dump": dump, "dump": dump,
	"database load": load, "database restore": load, "load": load,
	"database check": check, "check-consistency": check,
	"database info": info, "store-info": info,
	"database copy": clone, "copy": clone,
	"database aggregate-backup": "every backup is a full one, so there is nothing to aggregate",
	"database migrate":          "a server upgrades its own files when it starts; `graticule migrate` copies from a running Neo4j",
	"database upload":           "use `graticule backup --to-path s3://bucket/prefix`, or gs://",

	"dbms set-initial-password": password, "set-initial-password": password,
	"dbms set-default-admin": "start one server with dbms.security.auth_enabled=false, and run GRANT ROLE admin TO user",
	"dbms unbind-system-db":  "rebuild the cluster with `graticule restore`; see docs/recovery.md",

	"server report": report, "report": report,
	"server memory-recommendation": memory, "memrec": memory,
	"server unbind": unbind, "unbind": unbind,
	"server validate-config":       "use `graticule config check FILE`",
	"server migrate-configuration": "neo4j.conf is read as it is; `graticule config check FILE` shows what each setting does",
	"server get-id":                "use SHOW SERVERS YIELD name, serverId",
	"server status":                "use `graticule health`",
	"server console":               service, "server start": service, "server stop": service, "server restart": service,
}

// Register adds the commands to a tree that has `server` and `database`.
func Register(root *cobra.Command) {
	root.AddCommand(&cobra.Command{Use: "dbms", Hidden: true})
	groups := map[string]*cobra.Command{"": root}
	for _, c := range root.Commands() {
		groups[c.Name()+" "] = c
	}
	groups["database "].AddCommand(backupCommand())
	for line, advice := range pointers {
		split := strings.IndexByte(line, ' ') + 1
		groups[line[:split]].AddCommand(&cobra.Command{
			Use: line[split:], Hidden: true, DisableFlagParsing: true, SilenceUsage: true,
			RunE: func(*cobra.Command, []string) error {
				return fmt.Errorf("neo4j-admin's `%s` does not exist here, and nothing was done: %s", line, advice)
			},
		})
	}
}
