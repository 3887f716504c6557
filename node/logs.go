package node

import (
	"cmp"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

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

// How long a caller waits for a log that does not keep up. The server's log is written on the way to an election or an
// exit, so its limit is well below Raft's timeouts.
const (
	serverLogPatience = 50 * time.Millisecond
	logFilePatience   = 500 * time.Millisecond
	logFlushTimeout   = 2 * time.Second
)

// queuedLog puts a queue in front of the server's log, unless it has one.
func queuedLog(log *slog.Logger) *slog.Logger {
	if logfile.QueueOf(log) != nil {
		return log
	}
	return logfile.NewQueue(log, serverLogPatience).Logger()
}

var logDropsDesc = describe("log_records_dropped_total", "Records that a log has dropped because it could not be written in time.", "log")

func (n *Node) collectLogs(out chan<- prometheus.Metric) {
	queues := map[string]*logfile.Queue{"server": logfile.QueueOf(n.cfg.Logger)}
	for _, f := range n.logFiles {
		queues[strings.TrimSuffix(f.Name(), ".log")] = f.Queue
	}
	for name, q := range queues {
		out <- prometheus.MustNewConstMetric(logDropsDesc, prometheus.CounterValue, float64(q.Dropped()), name)
	}
}

// prepareLogs sets both logs up. Their files are created with their first records.
func (n *Node) prepareLogs() {
	logs, stream := n.cfg.Logs, n.cfg.Logger
	file := func(name string) *slog.Logger {
		path := filepath.Join(cmp.Or(logs.Dir, filepath.Join(n.cfg.DataDir, "logs")), name+".log")
		f := logfile.New(logfile.Config{Path: path, Size: logs.RotationSize, Keep: logs.RotationKeep, Fallback: stream})
		n.logFiles = append(n.logFiles, f)
		return f.Queued(logFilePatience)
	}
	var security *securitylog.Log
	switch logs.Security {
	case LogOff:
	case LogToStream: // not n.local.Log, whose last records go into diagnostics
		security = securitylog.New(stream, !logs.NoSuccessfulLogins)
	default:
		security = securitylog.New(file("security"), !logs.NoSuccessfulLogins)
	}
	n.sessions.Activity.Security, n.http.Security = security, security
	if logs.Query == LogToFile || logs.Query == "" && logs.Dir != "" {
		n.sessions.Activity.QueryFile = file("query")
	}
}

func (n *Node) closeLogs() {
	for _, f := range n.logFiles {
		if f.Queue.Flush(logFlushTimeout) { // else closing would wait for the disk too
			f.Close()
		}
	}
	logfile.QueueOf(n.cfg.Logger).Flush(logFlushTimeout)
}
