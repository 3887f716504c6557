package node

import (
	"cmp"
	"log/slog"
	"path/filepath"

	"graticule/node/internal/logfile"
	"graticule/node/internal/securitylog"
)

// LogDestination is where the security log or the query log goes.
type LogDestination string

// The destinations of a log.
const (
	LogToFile   LogDestination = "FILE"   // a rotated file of its own
	LogToStream LogDestination = "STREAM" // Config.Logger
	LogOff      LogDestination = "OFF"
)

// Logs places the security log and the query log.
type Logs struct {
	Dir      string         // default: logs in the data folder
	Security LogDestination // default LogToFile
	Query    LogDestination // default LogToFile if Dir is set, and otherwise LogToStream

	RotationSize int64 // bytes; default 20 MiB
	RotationKeep int   // rotated files of each log; default 7

	NoSuccessfulLogins bool // the security log leaves them out
}

// prepareLogs sets both logs up. Their files are created with their first records.
func (n *Node) prepareLogs() {
	logs := n.cfg.Logs
	file := func(name string) *slog.Logger {
		path := filepath.Join(cmp.Or(logs.Dir, filepath.Join(n.cfg.DataDir, "logs")), name)
		f := logfile.New(logfile.Config{Path: path, Size: logs.RotationSize, Keep: logs.RotationKeep, Fallback: n.cfg.Logger})
		n.logFiles = append(n.logFiles, f)
		return f.Logger()
	}
	var security *securitylog.Log
	switch logs.Security {
	case LogOff:
	case LogToStream: // not n.local.Log, whose last records go into diagnostics
		security = securitylog.New(n.cfg.Logger, !logs.NoSuccessfulLogins)
	default:
		security = securitylog.New(file("security.log"), !logs.NoSuccessfulLogins)
	}
	n.sessions.Activity.Security, n.http.Security = security, security
	if logs.Query == LogToFile || logs.Query == "" && logs.Dir != "" {
		n.sessions.Activity.QueryFile = file("query.log")
	}
}

func (n *Node) closeLogs() {
	for _, f := range n.logFiles {
		f.Close()
	}
}
