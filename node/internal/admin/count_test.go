package admin

import (
	"errors"
	"fmt"
	"testing"

	"graticule/catalog"
	"graticule/replication"
)

func TestManyDatabasesWaitForLevel3(t *testing.T) {
	for _, c := range []struct {
		level             replication.FormatLevel
		databases         int
		replaces, refused bool
	}{
		{replication.Level2, 99, false, false},
		{replication.Level2, 100, false, true},
		{replication.Level2, 100, true, false},
		{replication.Level3, 100, false, false},
	} {
		state := &catalog.State{FormatLevel: c.level, Databases: map[string]*catalog.Database{}}
		for i := range c.databases {
			state.Databases[fmt.Sprint("db", i)] = &catalog.Database{}
		}
		if err := checkCountAtLevel(state, c.replaces); errors.Is(err, replication.ErrFormatLevel) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
