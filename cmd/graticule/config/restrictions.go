package config

import "graticule/node"

// restrictionSettings turn off listeners, writes and file access.
func restrictionSettings() []setting {
	return []setting{
		{"server.bolt.enabled", "true", "Whether the Bolt port is opened. Routing tables list the server either way.",
			negated(func(c *node.Config) *bool { return &c.NoBolt })},
		{"server.http.enabled", "true", "Whether the plain HTTP port is opened; probes and backups need it or HTTPS.",
			negated(func(c *node.Config) *bool { return &c.NoHTTP })},
		{"dbms.security.http_strict_transport_security", "", "Value of the Strict-Transport-Security header over HTTPS.",
			text(func(c *node.Config) *string { return &c.StrictTransport })},
		{"server.databases.default_to_read_only", "false", "Whether this server refuses writes to all databases but system.",
			boolean(func(c *node.Config) *bool { return &c.ReadOnly.Default }).whileRunning()},
		{"server.databases.read_only", "", "Databases to which this server refuses writes.",
			list(func(c *node.Config) *[]string { return &c.ReadOnly.Names }).whileRunning()},
		{"server.databases.writable", "", "Exceptions to server.databases.default_to_read_only and read_only.",
			list(func(c *node.Config) *[]string { return &c.ReadOnly.Writable }).whileRunning()},
		{"dbms.max_databases", "1000", "How many databases, composites included and system not, CREATE DATABASE on this server allows.",
			atLeast(1, func(c *node.Config) *int { return &c.MaxDatabases }).whileRunning()},
		{"dbms.security.allow_csv_import_from_file_urls", "true", "Whether statements may read files in the import folder.",
			negated(func(c *node.Config) *bool { return &c.Files.NoReads })},
		{"apoc.import.file.enabled", "true", "Whether APOC procedures may read files in the import folder.",
			negated(func(c *node.Config) *bool { return &c.Files.NoProcedureReads })},
		{"apoc.trigger.enabled", "false", "Whether triggers may be installed through this server. Those that exist run either way.",
			boolean(func(c *node.Config) *bool { return &c.Triggers })},
		{"apoc.export.file.enabled", "false", "Whether APOC procedures may write files into the import folder.",
			boolean(func(c *node.Config) *bool { return &c.Files.Export })},
	}
}
