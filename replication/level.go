package replication

import "errors"

// FormatLevel numbers a set of formats: log entries, messages, and files that travel between servers.
//
// A cluster's level only rises, and only to one that all its servers support. Servers read every format they know at
// any level, but write a format only once the cluster has reached its level. A state machine must not consult the
// level while it applies an entry: replicas learn of a new level at different log positions.
type FormatLevel int

const (
	// Level1 holds the formats of the first release, whose servers do not announce a level.
	Level1 FormatLevel = 1
	// Level2 holds the formats added by the second release.
	Level2 FormatLevel = 2
	// Level3 holds the formats added by 0.3.0.
	Level3 FormatLevel = 3
	// Level4 holds the formats added since 0.3.0. It is the only level that may still change.
	Level4 FormatLevel = 4
)

// SupportedLevel returns the highest level this build supports.
func SupportedLevel() FormatLevel { return Level4 }

// ErrFormatLevel means that an operation needs a level the cluster has not reached. It had no effect.
var ErrFormatLevel = errors.New("the cluster's format level is too low")
