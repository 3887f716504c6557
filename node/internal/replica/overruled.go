package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// SetAside renames the state of a group, a file or a folder, when the other servers have
// gone on without commits that are in it: it begins anew with what they have.
func (n *Set) SetAside(group, state string) (bool, error) {
	from, err := n.Logs.Overruled(group)
	if from == 0 || err != nil {
		return false, err
	}
	kept := fmt.Sprintf("%s.overruled-%d", state, from)
	if err := os.Rename(state, kept); err != nil && !errors.Is(err, fs.ErrNotExist) { // a crash may have come after it
		return false, fmt.Errorf("set aside what others have gone on without: %w", err)
	}
	n.Log.Error("the other servers have gone on without commits that this one has: its copy is made anew, and the old files are kept for you to look at", "group", group, "from", from, "files", kept)
	return true, n.Logs.BeganAnew(group)
}
