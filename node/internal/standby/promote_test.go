package standby

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"graticule/internal/history"
	"graticule/replication/archive"
)

func TestPromotionRefusesAKnownLoss(t *testing.T) {
	current, behind := Status{Position: Position{Txn: 7}, Archived: 7}, Status{Position: Position{Txn: 7}, Archived: 9}
	for _, c := range []struct {
		p     Promotion
		st    Status
		cause error
		want  string
	}{
		{Promotion{}, current, nil, "[] <nil>"},
		{Promotion{}, current, errors.New("timeout"), "could not be read: timeout] <nil>"},
		{Promotion{Fence: true}, current, errQuiet, "no sign of life; it may not see the fence either] <nil>"},
		{Promotion{}, current, archive.ErrEnded, "[the source may have later commits"},
		{Promotion{}, behind, archive.ErrMissing, "[] the standby lacks transactions 8 to 9"},
		{Promotion{}, current, history.ErrDiverged, "[] the standby has another history"},
		{Promotion{AcceptLoss: true}, behind, nil, "[the standby lacks transactions 8 to 9 of the archive] <nil>"},
	} {
		if warnings, err := weigh(c.p, c.st, c.cause); !strings.Contains(fmt.Sprint(warnings, " ", err), c.want) {
			t.Errorf("%+v after %v: got %q, %v; want %q", c.p, c.cause, warnings, err, c.want)
		}
	}
}
