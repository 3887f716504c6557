package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"
)

// ErrEnded means that the source has stopped writing an archive. Without it such an archive looks like an idle one.
var ErrEnded = errors.New("the source no longer writes this archive")

// Ending says when and why a source has stopped writing an archive. The zero value means that it has not.
type Ending struct {
	Time   time.Time `json:"time"`
	Reason string    `json:"reason"` // completes "because"
}

// Err returns an ErrEnded, or nil for the zero value.
func (e Ending) Err() error {
	if e.Time.IsZero() {
		return nil
	}
	return fmt.Errorf("%w since %s, because %s", ErrEnded, FormatTime(e.Time), e.Reason)
}

// Covers returns an error for a time after the ending: the archive cannot tell what the source held then.
func (e Ending) Covers(until Until) error {
	if err := e.Err(); err != nil && until.Time.After(e.Time) {
		return fmt.Errorf("it cannot be restored until %s: %w; give an earlier time, or none for its end", until, err)
	}
	return nil
}

// Ending returns Contents.Ending.
func (a *Archive) Ending(ctx context.Context) (e Ending, _ error) {
	text, err := readSmall(ctx, a.tree, a.path(endFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return e, nil
	case err == nil && json.Unmarshal(text, &e) != nil:
		return Ending{}, fmt.Errorf("%s: %w; it only says why the archive has ended, and may be deleted", a.locate(endFile), ErrDamaged)
	}
	return e, err
}

// PutEnding records that the source has stopped writing the archive. The zero value withdraws that.
func (a *Archive) PutEnding(ctx context.Context, e Ending) error {
	text, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return a.tree.Write(ctx, a.path(endFile), text)
}
