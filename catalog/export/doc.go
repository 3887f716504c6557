// Package export is the portable part of the catalog: users, roles, aliases and database definitions, without the
// servers they were placed on. It is the content of a backup of the system database (docs/format/backup.md).
//
// Everything here is a pure function of a catalog state.
package export
