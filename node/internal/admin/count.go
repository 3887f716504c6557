package admin

import (
	"fmt"

	"graticule/catalog"
	"graticule/replication"
)

// databasesBeforeLevel3 is the limit of the servers that only know format levels 1 and 2. They also refuse a bookmark that
// names more than 256 databases, so a session that has used that many could no longer reach them.
const databasesBeforeLevel3 = 100

// checkCountAtLevel refuses a further database that such servers would not have created.
func checkCountAtLevel(state *catalog.State, replaces bool) error {
	if replaces || len(state.Databases) < databasesBeforeLevel3 {
		return nil
	}
	return state.Require(replication.Level3, fmt.Sprintf("a cluster with more than %d databases", databasesBeforeLevel3))
}
