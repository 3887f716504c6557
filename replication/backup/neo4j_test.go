package backup

import (
	"errors"
	"strings"
	"testing"
)

func TestNeo4jDumpPointsToMigrate(t *testing.T) {
	for head, want := range map[string]bool{"DZV1": true, "DGV1": true, "BZV2": true, "\x28\xb5\x2f\xfd": true, "id,a": false} {
		_, err := Check(strings.NewReader(head + strings.Repeat("x", 100)))
		if !errors.Is(err, ErrNoBackup) || strings.Contains(err.Error(), "graticule migrate") != want {
			t.Errorf("%q: %v", head, err)
		}
	}
}
