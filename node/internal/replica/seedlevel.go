package replica

import (
	"fmt"

	"graticule/graphstore"
	"graticule/replication"
)

// checkSeedLevel refuses a checkpoint that some server of a cluster at a level might be unable to open.
func checkSeedLevel(dir string, level replication.FormatLevel) error {
	needed, err := graphstore.CheckpointLevel(dir)
	if err == nil && needed > level {
		return fmt.Errorf("%w: the seed has lists of floats in the format of level %d, and the cluster is at level %d; "+
			"finish the upgrade first", replication.ErrFormatLevel, needed, level)
	}
	return err
}
