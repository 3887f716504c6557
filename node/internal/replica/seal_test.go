package replica

import (
	"testing"

	"graticule/catalog"
	"graticule/internal/testing/golden"
)

func TestGoldenAwaitSeal(t *testing.T) {
	request := awaitSealRequest(&catalog.Database{ID: "d1", Seal: 301})
	golden.CheckJSON(t, "await-seal.golden", map[string]any{"request": &request})
}
