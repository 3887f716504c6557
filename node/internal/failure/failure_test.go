package failure

import (
	"strings"
	"testing"

	"graticule/internal/headroom"
	"graticule/internal/room"
)

func TestAFailedBatchDoesNotAskToRunItsStatementAgain(t *testing.T) {
	for _, err := range []error{ErrNoLeader, ErrReplicaClosed, ErrReplicaFull, room.ErrFull, headroom.ErrNoRoom} {
		whole, batch := Of(err), OfBatch(err)
		if batch.Code != whole.Code || !strings.HasSuffix(batch.Message, "those that were committed stay.") {
			t.Errorf("%s (%s) becomes %s (%s)", whole.Message, whole.Code, batch.Message, batch.Code)
		}
	}
}
