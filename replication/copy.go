package replication

import "fmt"

// CopyProgress describes a store copy: a replica loading its state from another server. Such a replica serves no reads.
// The zero value means that none is under way.
type CopyProgress struct {
	Active bool  `json:"active"`
	Bytes  int64 `json:"bytes"` // received so far, including what an interrupted attempt left
	// TotalBytes is the size of the checkpoint. It is 0 when the replica loads from the log or from an older server.
	TotalBytes int64 `json:"totalBytes"`
	// Percent is the share received, by bytes or else by log entries. Installing follows at 100.
	Percent int `json:"percent"`
}

// String describes the progress to an operator.
func (p CopyProgress) String() string {
	switch {
	case p.TotalBytes > 0:
		return fmt.Sprintf("%d of %d bytes (%d%%)", p.Bytes, p.TotalBytes, p.Percent)
	case p.Percent > 0:
		return fmt.Sprintf("%d bytes (%d%%)", p.Bytes, p.Percent)
	}
	return fmt.Sprintf("%d bytes", p.Bytes)
}
