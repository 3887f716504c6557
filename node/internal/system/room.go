package system

import (
	"slices"

	"graticule/catalog"
)

// logBytes is the log budget of the system database, whose snapshots are small and whose entries are slow to replay.
const logBytes = 16 << 20

// roomFor returns an error that wraps room.ErrFull if this server's disk is too full for a command. Commands have a few
// bytes, so the group itself accepts all of them for as long as it can.
func (n *Database) roomFor(payload []byte) error {
	if n.Room.Err() == nil {
		return nil
	}
	c, err := catalog.DecodeCommand(payload)
	all := append([]catalog.Command{c}, c.All...)
	switch {
	case err != nil:
		return err
	case slices.ContainsFunc(all, func(c catalog.Command) bool { return c.CreateDatabase != nil }):
		return n.Room.Err()
	case slices.ContainsFunc(all, mayFreeSpace):
		return n.Room.Spare(int64(len(payload)))
	}
	return n.Room.Small()
}

// mayFreeSpace reports whether a command stops, removes or moves replicas.
func mayFreeSpace(c catalog.Command) bool {
	return c.DropDatabase != "" || c.AlterDatabase != nil || len(c.Place) > 0 || len(c.ChangeServers) > 0
}
