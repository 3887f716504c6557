package node

import (
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/cypher/exec"
)

// ReadOnlyDatabases says in which databases this server runs no statement that writes: those in Names and, with
// Default, all others, but never those in Writable. Replication goes on.
type ReadOnlyDatabases struct {
	Default         bool
	Names, Writable []string
}

// FileAccess says what statements may do with the files in Config.ImportDir.
type FileAccess struct {
	NoReads          bool
	NoProcedureReads bool
	Export           bool
	StandardQuotes   bool // LOAD CSV does not read \" as a quote
}

func (n *Node) readOnly(database string) bool {
	r := &n.now().ReadOnly
	named := func(name string) bool { return strings.EqualFold(name, database) }
	return (r.Default || slices.ContainsFunc(r.Names, named)) && !slices.ContainsFunc(r.Writable, named) && !named("system")
}

func (c *Config) imports() exec.Imports {
	return exec.Imports{
		Dir: c.ImportDir, Blocked: c.BlockedNets, NoFiles: c.Files.NoReads, NoProcedureFiles: c.Files.NoProcedureReads,
		Export: c.Files.Export, StandardQuotes: c.Files.StandardQuotes,
	}
}

// systemMode is the mode in the gossip, by which the first voters of the system database are chosen.
func (c *Config) systemMode() string {
	if c.SystemSecondary {
		return "SECONDARY"
	}
	return c.ModeConstraint
}

// initialAllocation gives the topology that the cluster adopts for new databases, nil for none. A standalone server
// could not meet any.
func (c *Config) initialAllocation() *catalog.Allocation {
	if !c.DefaultTopologyForAll || len(c.Seeds) == 0 || c.DefaultPrimaries+c.DefaultSecondaries == 1 {
		return nil
	}
	return &catalog.Allocation{Primaries: c.DefaultPrimaries, Secondaries: c.DefaultSecondaries, Initial: true}
}
