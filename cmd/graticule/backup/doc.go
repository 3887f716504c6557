// Package backup holds the commands `graticule backup` and `graticule restore`. The first streams backups from a
// server's HTTP port into a folder or bucket, verifying them on the way, and applies retention. The second has a
// cluster seed its databases from those files, then restores users, roles and aliases.
package backup
