package backup

import (
	"context"
	"io"
	"net/url"
	"strings"
	"testing"

	"graticule/cmd/graticule/internal/httpclient"
)

// brokenSession loses its connection during each statement.
type brokenSession struct{ session }

func (brokenSession) SystemWithNotes(context.Context, string, map[string]any) ([]httpclient.Row, []httpclient.Note, error) {
	return nil, nil, &url.Error{Op: "Post", Err: io.EOF}
}

func TestARestoreWithoutAnAnswerSaysWhatToCheck(t *testing.T) {
	_, err := new(restoreOptions).administer(t.Context(), io.Discard, brokenSession{}, "", map[string]any{"name": "shop"})
	if err == nil || !strings.Contains(err.Error(), "look at database shop") {
		t.Errorf("got %v", err)
	}
}
